package cli

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/dashpot-project/dashpot/internal/explain"
)

const unknown = "<unknown>"

const getHelp = `List the workloads that Dashpot scales, problems first.

VALUE and TARGET belong to the trigger that needs the most replicas. DESIRED is
the recommendation of the HPA formula. With -o wide, DECIDED is the count after
windows, scaling policies and bounds.`

const getExamples = `  # List the workloads of the current namespace, or of all namespaces
  dashpot get
  dashpot get -A

  # Show one workload with its trigger and scale target
  dashpot get worker -n shop -o wide`

type getCommand struct {
	*connectFlags
	allNamespaces bool
	output        string
}

func newGet() *cobra.Command {
	c := &getCommand{}
	cmd := &cobra.Command{
		Use: "get [NAME | KIND/NAME]", Short: "List workloads with their replicas, state and reason",
		Long: getHelp + connectHelp, Example: getExamples, RunE: c.run,
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().BoolVarP(&c.allNamespaces, "all-namespaces", "A", false, "list the workloads of all namespaces")
	addChoiceFlag(cmd, &c.output, "output", "o", "output format", "text", "wide", "json")
	c.connectFlags = addConnectFlags(cmd)
	return cmd
}

func (c *getCommand) run(cmd *cobra.Command, args []string) error {
	id, err := c.workload(args)
	if err != nil {
		return err
	}
	where := "namespace " + id.Namespace
	if c.allNamespaces {
		id.Namespace, where = "", "any namespace"
	}
	list, err := c.list(cmd.Context(), explain.Filter{Namespace: id.Namespace, Search: id.Name})
	if err != nil {
		return err
	}
	printNotice(cmd.ErrOrStderr(), list.Notice)
	if id.Name != "" {
		if list = named(list, id); list.Total == 0 {
			return fmt.Errorf("no decision found for %s in %s; list the workloads with dashpot get -A", args[0], where)
		}
	}
	switch {
	case c.output == "json":
		list.Workloads = append([]explain.Summary{}, list.Workloads...) // never null
		return printJSON(cmd.OutOrStdout(), list)
	case len(list.Workloads) == 0:
		fmt.Fprintf(cmd.ErrOrStderr(), "No workloads found in %s. A workload appears after its first poll by KEDA or the HPA.\n", where)
		return nil
	}
	return c.printTable(cmd.OutOrStdout(), list.Workloads, time.Now())
}

// named keeps the exact matches of a search.
func named(list explain.List, id explain.ID) explain.List {
	result := explain.List{Notice: list.Notice}
	for _, w := range list.Workloads {
		if w.Name == id.Name && (id.Kind == "" || w.Kind == id.Kind) {
			result.Workloads, result.Total = append(result.Workloads, w), result.Total+1
			if w.Problem {
				result.Problems++
			}
		}
	}
	return result
}

func (c *getCommand) printTable(w io.Writer, workloads []explain.Summary, now time.Time) error {
	table := tabwriter.NewWriter(w, 0, 0, 3, ' ', 0)
	printRow := func(namespace string, cells, wide []string) {
		if c.allNamespaces {
			cells = slices.Insert(cells, 0, namespace)
		}
		if c.output == "wide" {
			cells = append(cells, wide...)
		}
		for i, cell := range cells {
			cells[i] = cmp.Or(printable(cell), unknown)
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	printRow("NAMESPACE", []string{"NAME", "VALUE", "TARGET", "CURRENT", "DESIRED", "STATE", "REASON"},
		[]string{"DECIDED", "MODE", "AGE", "SCALE-TARGET", "TRIGGER"})
	// Like kubectl, name the kind only if there are several.
	mixed := slices.ContainsFunc(workloads, func(s explain.Summary) bool { return s.Kind != workloads[0].Kind })
	for _, s := range workloads {
		name, age := s.Name, unknown
		if mixed && s.Kind != "" {
			name = strings.ToLower(s.Kind) + "/" + name
		}
		if !s.At.IsZero() {
			age = duration.HumanDuration(max(now.Sub(s.At), 0))
		}
		printRow(s.Namespace, []string{name, metricCell(s.Value), metricCell(s.Target), replicaCell(s.Current), replicaCell(s.Desired), string(s.State), s.Reason},
			[]string{replicaCell(s.Decided), s.Mode, age, s.ScaleTarget, s.Trigger})
	}
	return table.Flush()
}

func replicaCell(n *int32) string {
	if n == nil {
		return unknown
	}
	return strconv.Itoa(int(*n))
}

// metricCell rounds to three decimals, but never a small value to 0.
func metricCell(value *float64) string {
	if value == nil {
		return unknown
	}
	if size := math.Abs(*value); size < 1 || size >= 1e12 {
		return strconv.FormatFloat(*value, 'g', 3, 64)
	}
	return strconv.FormatFloat(math.Round(*value*1000)/1000, 'f', -1, 64)
}
