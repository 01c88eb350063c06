package cli

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/dashpot-project/dashpot/internal/simulate"
)

const simulateHelp = `Replay recorded load through ScaledObjects and HPAs, and compare what they cost. This needs
neither a cluster nor a Dashpot installation. Without arguments, it plays a generated example.

By default the trace has the triggers' metric values. With --arrivals it has incoming jobs,
which simulated pods serve, so the report also says how long jobs wait.`

const simulateExamples = `  # Compare two manifests on last week's queue length
  dashpot simulate -f now.yaml -f new.yaml --prometheus http://localhost:9090 --query 'sum(queue_length)'

  # Serve recorded jobs, and draw the replicas
  dashpot simulate -f worker.yaml --trace jobs.csv --arrivals --job-duration 10s --chart replicas.html`

type simulateCommand struct {
	*simulationFlags
	chart string
}

func newSimulate() *cobra.Command {
	c := &simulateCommand{}
	cmd := &cobra.Command{
		Use:     "simulate [-f PATH]... [--trace FILE]",
		Short:   "Replay load through manifests and compare their cost",
		Long:    simulateHelp,
		Example: simulateExamples,
		RunE:    c.run,
	}
	cmd.Flags().StringVar(&c.chart, "chart", "", "draw the load and the replicas in this .svg or .html `file`")
	c.simulationFlags = addSimulationFlags(cmd)
	return cmd
}

func (c *simulateCommand) run(cmd *cobra.Command, _ []string) error {
	format := strings.ToLower(filepath.Ext(c.chart))
	if c.chart != "" && format != ".svg" && format != ".html" {
		return fmt.Errorf("--chart is %q; its name must end in .svg or .html", c.chart)
	}
	_, workloads, err := c.workloads(cmd)
	if err != nil {
		return err
	}
	load, err := c.load(cmd)
	if err != nil {
		return err
	}
	report := simulationReport{loadReport: c.reportLoad(load), Workloads: make([]workloadReport, len(workloads))}
	group, ctx := errgroup.WithContext(cmd.Context())
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, w := range workloads {
		notes, err := w.Connect(load)
		report.Workloads[i] = workloadReport{Name: w.Name, Notes: slices.Concat(notes, w.Notes)}
		group.Go(func() error {
			if err == nil {
				report.Workloads[i].Result, err = w.Run(ctx, load, c.options)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if c.output == "json" {
		err = printJSON(cmd.OutOrStdout(), report)
	} else {
		err = report.print(cmd.OutOrStdout())
	}
	if err != nil || c.chart == "" {
		return err
	}
	return report.draw(c.chart, format, load)
}

type loadReport struct {
	Description string           `json:"description"`
	Length      simulate.Seconds `json:"lengthSeconds"`
	Jobs        int              `json:"jobs,omitempty"`
	// WorkHours is a lower bound for the replica-hours.
	WorkHours float64  `json:"workReplicaHours,omitempty"`
	Notes     []string `json:"notes,omitempty"`
}

func (f *simulationFlags) reportLoad(load *simulate.Load) loadReport {
	return loadReport{f.describe(load), simulate.Seconds(load.Length), len(load.Jobs), load.WorkHours(0), load.Notes}
}

type simulationReport struct {
	loadReport
	Workloads []workloadReport `json:"workloads"`
}

type workloadReport struct {
	Name  string   `json:"name"`
	Notes []string `json:"notes"`
	*simulate.Result
}
