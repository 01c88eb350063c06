package cli

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/dashpot-project/dashpot/internal/lint"
	"github.com/dashpot-project/dashpot/internal/manifest"
)

func newLint() *cobra.Command {
	var paths []string
	var output string
	cmd := &cobra.Command{
		Use:   "lint -f PATH",
		Short: "Find mistakes in ScaledObjects, HPAs and StabilizedMetrics",
		Long: `Find mistakes in ScaledObjects, HPAs and StabilizedMetrics. This needs neither a cluster nor
a Dashpot installation. The exit code is 1 for errors, and 0 if there are only warnings.`,
		Example: `  dashpot lint -f manifests/
  helm template ./chart | dashpot lint -f - -o json
  kubectl get scaledobjects,hpa -A -o yaml | dashpot lint -f -`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 || len(paths) == 0 {
				return errors.New("give -f before each file or directory, or -f - for standard input")
			}
			return runLint(cmd, paths, output)
		},
	}
	addFilenameFlag(cmd, &paths)
	addChoiceFlag(cmd, &output, "output", "o", "output format", "text", "json")
	return cmd
}

type lintReport struct {
	Objects  int            `json:"objects"`
	Errors   int            `json:"errors"`
	Warnings int            `json:"warnings"`
	Findings []lint.Finding `json:"findings"`
}

func runLint(cmd *cobra.Command, paths []string, output string) error {
	files, err := manifest.Read(paths, cmd.InOrStdin())
	report := lintReport{Findings: []lint.Finding{}}
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		for _, err := range joined.Unwrap() {
			syntax, ok := errors.AsType[*manifest.Error](err)
			if !ok {
				return err
			}
			report.Findings = append(report.Findings, lint.Syntax(syntax))
		}
	}
	findings, checked := lint.Check(cmd.Context(), manifest.Objects(files))
	report.Objects, report.Findings = checked, append(report.Findings, findings...)
	for _, f := range report.Findings {
		if f.Severity == lint.Error {
			report.Errors++
		} else {
			report.Warnings++
		}
	}
	if err := report.write(cmd.OutOrStdout(), output); err != nil {
		return err
	}
	if report.Errors > 0 {
		return errReported
	}
	return cmd.Context().Err()
}

func (r lintReport) write(w io.Writer, format string) error {
	if format == "json" {
		encoder := json.NewEncoder(w)
		encoder.SetIndent("", "  ")
		return encoder.Encode(r)
	}
	out := bufio.NewWriter(w)
	for _, f := range r.Findings {
		if f.Object != "" {
			f.Message = f.Object + ": " + f.Message
		}
		fmt.Fprintf(out, "%s:%d: %s: %s [%s]\n  fix: %s\n", f.File, f.Line, f.Severity, f.Message, f.Name, f.Fix)
	}
	fmt.Fprintf(out, "%s checked: %s, %s\n", count(r.Objects, "object"), count(r.Errors, "error"), count(r.Warnings, "warning"))
	return out.Flush()
}

func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
