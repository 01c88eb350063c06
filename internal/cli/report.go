package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
)

// printReport prints the text form of dashpot explain.
func printReport(w io.Writer, r explain.Report, loc *time.Location) {
	printWrapped(w, "", r.Headline)
	fmt.Fprintln(w)
	printWrapped(w, "", fmt.Sprintf("Decision for %s %s/%s at %s", r.Kind, r.Namespace, r.Name, r.At.In(loc).Format(time.DateTime+" MST")))
	for _, step := range r.Steps {
		mark := " "
		if step.Decisive {
			mark = ">"
		}
		printWrapped(w, fmt.Sprintf("%s %-9s  ", mark, step.Name), step.Text)
	}
	if r.Next != nil {
		fmt.Fprintln(w, "\nNext:")
		printWrapped(w, "  ", r.Next.Text)
	}
	printSection(w, "Findings", r.Findings, func(f explain.Finding) { printFinding(w, f) })
	printSection(w, "Warnings", r.Warnings, func(warning string) { printWrapped(w, "  - ", warning) })
	layout := time.TimeOnly
	if len(r.Changes) > 0 && r.Changes[0].At.In(loc).Format(time.DateOnly) != r.At.In(loc).Format(time.DateOnly) {
		layout = time.Stamp
	}
	printSection(w, "Recent changes", r.Changes, func(c explain.Change) {
		printWrapped(w, "  "+c.At.In(loc).Format(layout)+"  ", c.Text)
	})
}

func printSection[T any](w io.Writer, title string, items []T, printItem func(T)) {
	if len(items) > 0 {
		fmt.Fprintf(w, "\n%s:\n", title)
	}
	for _, item := range items {
		printItem(item)
	}
}

// printFinding does not wrap what users copy from a fix: a kubectl command, and the YAML after
// the first line.
func printFinding(w io.Writer, f explain.Finding) {
	printWrapped(w, "  - ", f.Text)
	if f.Fix == "" {
		return
	}
	lines := strings.Split(strings.ReplaceAll(strings.TrimRight(f.Fix, "\n"), " kubectl ", "\nkubectl "), "\n")
	if strings.HasPrefix(lines[0], "kubectl ") {
		fmt.Fprintln(w, "    Fix: "+printable(lines[0]))
	} else {
		printWrapped(w, "    Fix: ", lines[0])
	}
	for _, line := range lines[1:] {
		fmt.Fprintln(w, "         "+printable(line))
	}
}

// printUpdate prints a change during --watch, with the findings that are new.
func printUpdate(w io.Writer, r, previous explain.Report, loc *time.Location) {
	fmt.Fprintln(w)
	printWrapped(w, r.At.In(loc).Format(time.TimeOnly)+"  ", r.Headline)
	if r.Next != nil {
		printWrapped(w, "          Next: ", r.Next.Text)
	}
	for _, f := range r.Findings {
		if !slices.Contains(findingCauses(previous), f.Cause) {
			printFinding(w, f)
		}
	}
}

func findingCauses(r explain.Report) []explain.Cause {
	var causes []explain.Cause
	for _, f := range r.Findings {
		causes = append(causes, f.Cause)
	}
	return causes
}
