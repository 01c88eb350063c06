package trace

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
)

func options(tb testing.TB, args ...string) Options {
	tb.Helper()
	var o Options
	flags := pflag.NewFlagSet("test", pflag.ContinueOnError)
	o.AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		tb.Fatal(err)
	}
	return o
}

func mustRead(tb testing.TB, text, flags string) *Trace {
	tb.Helper()
	t, err := Read(strings.NewReader(text), "load.csv", options(tb, strings.Fields(flags)...))
	if err != nil {
		tb.Fatal(err)
	}
	return t
}

// describe prints the samples or events of a trace and its length, with times in seconds.
func describe(t *Trace) string {
	var b strings.Builder
	for _, s := range t.Series {
		b.WriteString(s.Name + ":")
		for _, sample := range s.Samples {
			fmt.Fprintf(&b, " %v=%.10g", sample.At.Seconds(), sample.Value)
		}
		b.WriteString("; ")
	}
	if len(t.Events) > 0 {
		b.WriteString("events:")
		for _, at := range t.Events {
			fmt.Fprintf(&b, " %v", at.Seconds())
		}
		b.WriteString("; ")
	}
	fmt.Fprintf(&b, "end %v", t.Length.Seconds())
	return b.String()
}

func wantTrace(tb testing.TB, t *Trace, want string) {
	tb.Helper()
	if got := describe(t); got != want {
		tb.Errorf("trace:\n got %s\nwant %s", got, want)
	}
}

func wantStart(tb testing.TB, t *Trace, want string) {
	tb.Helper()
	if got := t.Start.UTC().Format(time.RFC3339Nano); got != want {
		tb.Errorf("start = %s, want %s", got, want)
	}
}

// wantNote checks that a note contains want, or that there is no note if want is empty.
func wantNote(tb testing.TB, t *Trace, want string) {
	tb.Helper()
	if notes := strings.Join(t.Notes, "\n"); !strings.Contains(notes, want) || want == "" && notes != "" {
		tb.Errorf("notes = %q, want %q", t.Notes, want)
	}
}

func wantError(tb testing.TB, err error, parts ...string) {
	tb.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			tb.Errorf("error = %v, want %q in it", err, part)
		}
	}
}
