package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/dashpot-project/dashpot/internal/explain"
)

const watchInterval = 2 * time.Second

const explainHelp = `Explain the replica count of a ScaledObject, ScaledJob or StabilizedMetric: the
cause, each step of the decision, what happens next, and the recent changes.`

const explainExamples = `  # Why does the workload have this many replicas?
  dashpot explain worker -n shop

  # Why did it scale, or not, last night?
  dashpot explain worker --at 03:12

  # Print each change as it happens
  dashpot explain scaledobject/worker --watch`

type explainCommand struct {
	*connectFlags
	at     time.Time
	watch  bool
	output string
}

func newExplain() *cobra.Command {
	c := &explainCommand{}
	cmd := &cobra.Command{
		Use: "explain (NAME | KIND/NAME)", Short: "Explain why a workload scaled, or did not",
		Long: explainHelp + connectHelp, Example: explainExamples, RunE: c.run,
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.Func("at", "explain the last decision at or before this `time`: 03:12, \"2026-12-25 03:12\", RFC 3339, or an age such as 2h", func(text string) (err error) {
		c.at, err = parseAt(text, time.Now())
		return err
	})
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("at", cobra.NoFileCompletions))
	flags.BoolVarP(&c.watch, "watch", "w", false, "keep running and print each change")
	addChoiceFlag(cmd, &c.output, "output", "o", "output format", "text", "json")
	c.connectFlags = addConnectFlags(cmd)
	cmd.MarkFlagsMutuallyExclusive("at", "watch")
	return cmd
}

func (c *explainCommand) run(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return errors.New("give the name of a workload; dashpot get lists them")
	}
	id, err := c.workload(args)
	if err != nil {
		return err
	}
	dashpot, err := c.connect(cmd.Context())
	if err != nil {
		return err
	}
	defer dashpot.Close()
	report, err := dashpot.Explain(cmd.Context(), id, c.at, time.Local)
	if errors.Is(err, explain.ErrNotFound) && !c.at.IsZero() {
		return err // it says when the history starts
	}
	if err != nil {
		return withLookupHint(err, id)
	}
	printNotice(cmd.ErrOrStderr(), report.Notice)
	if err := c.print(cmd.OutOrStdout(), report, nil); err != nil || !c.watch {
		return err
	}
	ticker := time.NewTicker(watchInterval)
	defer ticker.Stop()
	return c.follow(cmd.Context(), dashpot, report, ticker.C, cmd.OutOrStdout(), cmd.ErrOrStderr())
}

func withLookupHint(err error, id explain.ID) error {
	switch {
	case errors.Is(err, explain.ErrAmbiguous):
		return fmt.Errorf("%w\nAdd the kind, such as scaledobject/%s", err, id.Name)
	case errors.Is(err, explain.ErrNotFound):
		return fmt.Errorf("%w\nList the workloads with dashpot get -A", err)
	}
	return err
}

// print prints a report in full, or as an update to the previous one.
func (c *explainCommand) print(w io.Writer, report explain.Report, previous *explain.Report) error {
	if c.output == "json" {
		return printJSON(w, report)
	}
	var text strings.Builder
	if previous == nil {
		printReport(&text, report, time.Local)
	} else {
		printUpdate(&text, report, *previous, time.Local)
	}
	_, err := io.WriteString(w, text.String())
	return err
}

// follow polls at each tick until the context ends. It outlasts errors, because a rollout of
// Dashpot causes some, and prints each of them once.
func (c *explainCommand) follow(ctx context.Context, reader explain.Reader, last explain.Report, ticks <-chan time.Time, stdout, stderr io.Writer) error {
	notice := last.Notice
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticks:
		}
		report, err := reader.Explain(ctx, last.ID, time.Time{}, time.Local)
		if err != nil {
			report.Notice = err.Error() + "; retrying"
		}
		if report.Notice != notice && ctx.Err() == nil {
			notice = report.Notice
			printNotice(stderr, notice)
		}
		if err == nil && watchKey(report) != watchKey(last) {
			if err := c.print(stdout, report, &last); err != nil {
				return err
			}
			last = report
		}
	}
}

// watchKey differs between two reports if --watch should print the second.
func watchKey(r explain.Report) string {
	return fmt.Sprintln(r.Headline, r.State, r.Cause, replicaCell(r.Current), replicaCell(r.Decided), findingCauses(r))
}
