package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/internal/tune"
)

const tuneHelp = `Search the target, scale-down window, scale-down policy and cooldown of a ScaledObject or HPA
for the fewest replica-hours at which 95% of jobs wait no longer than --max-wait. Where costs are
within 2%, fewer scale events win.

The search uses the first part of the trace, and the report shows the results on the rest. The
report goes to standard error and the changed manifest to standard output; no file is changed.
The exit code is 1 if no setting reaches the goal.`

const tuneExamples = `  dashpot tune -f worker.yaml --trace jobs.csv --arrivals --job-duration 10s --concurrency 4 --max-wait 15s > tuned.yaml

  # Try it on a generated load
  dashpot tune -f worker.yaml --max-wait 15s --diff`

type tuneCommand struct {
	*simulationFlags
	maxWait time.Duration
	split   float64
	diff    bool
}

func newTune() *cobra.Command {
	c := &tuneCommand{}
	cmd := &cobra.Command{
		Use:     "tune -f PATH --trace FILE --arrivals --job-duration DURATION --max-wait DURATION",
		Short:   "Find the cheapest settings that keep jobs from waiting long",
		Long:    tuneHelp,
		Example: tuneExamples,
		RunE:    c.run,
	}
	cmd.Flags().DurationVar(&c.maxWait, "max-wait", 0, "longest acceptable p95 wait of a job; required")
	cmd.Flags().Float64Var(&c.split, "split", 0.5, "`share` of the trace to tune on")
	cmd.Flags().BoolVar(&c.diff, "diff", false, "print a unified diff instead of the manifest")
	c.simulationFlags = addSimulationFlags(cmd)
	return cmd
}

func (c *tuneCommand) run(cmd *cobra.Command, _ []string) error {
	switch {
	case len(c.paths) == 0:
		return errors.New("give the manifest to tune with -f")
	case !cmd.Flags().Changed("max-wait"):
		return errors.New("give the longest acceptable p95 wait with --max-wait, such as 15s")
	case !(c.split > 0 && c.split < 1):
		return fmt.Errorf("--split is %v; use a share between 0 and 1, such as 0.5", c.split)
	}
	files, workloads, err := c.workloads(cmd)
	if err != nil {
		return err
	}
	if len(workloads) > 1 {
		return fmt.Errorf("found %d ScaledObjects and HPAs; tune one at a time", len(workloads))
	}
	report, err := c.search(cmd, workloads[0])
	if err != nil {
		return err
	}
	var text strings.Builder
	if report.Reached {
		if err := c.edit(&text, files, workloads[0], report.result.Best.Setting); err != nil {
			return err
		}
	}
	if report.Manifest = text.String(); c.output == "json" {
		err = printJSON(cmd.OutOrStdout(), report)
	} else if err = report.print(cmd.ErrOrStderr()); err == nil {
		_, err = io.WriteString(cmd.OutOrStdout(), report.Manifest)
	}
	if err != nil || report.Reached {
		return err
	}
	return report.outOfReach()
}

func (c *tuneCommand) search(cmd *cobra.Command, w *simulate.Workload) (*tuneReport, error) {
	limits, err := w.Range()
	if err != nil {
		return nil, err
	}
	load, err := c.load(cmd)
	if err != nil {
		return nil, err
	}
	notes, err := w.Connect(load)
	if err != nil {
		return nil, err
	}
	o := tune.Options{
		MaxWait: c.maxWait, Split: time.Duration(c.split * float64(load.Length)), Simulation: c.options, Progress: searchProgress(cmd.ErrOrStderr()),
	}
	result, err := tune.Search(cmd.Context(), w, load, o)
	if err != nil {
		return nil, err
	}
	report := newTuneReport(c.reportLoad(load), o, result, limits)
	report.Notes = slices.Concat(report.Notes, notes, w.Notes)
	return report, nil
}

func (c *tuneCommand) edit(out io.Writer, files []*manifest.File, w *simulate.Workload, setting *simulate.Setting) error {
	if setting != nil {
		if err := w.Apply(*setting); err != nil {
			return err
		}
	}
	if c.diff {
		return manifest.Diff(out, files)
	}
	return manifest.Print(out, files)
}

// searchProgress rewrites one line of a terminal, and elsewhere prints a line per quarter.
func searchProgress(w io.Writer) func(done, total int) {
	file, ok := w.(*os.File)
	terminal := ok && term.IsTerminal(int(file.Fd()))
	return func(done, total int) {
		switch {
		case terminal && done == total:
			fmt.Fprint(w, "\r\x1b[K")
		case terminal:
			fmt.Fprintf(w, "\rSearching: %d%%", 100*done/total)
		case 4*done/total > 4*(done-1)/total:
			fmt.Fprintf(w, "Searching: %d%%\n", 100*done/total)
		}
	}
}
