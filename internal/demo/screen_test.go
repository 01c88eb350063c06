package demo

import (
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// TestInPlace: a reason is cut where the terminal ends, and not before.
func TestInPlace(t *testing.T) {
	for _, c := range []struct {
		width int
		want  string
	}{
		{4, "\x1b[H0 →…\x1b[K\n8\x1b[K\n\x1b[J"},
		{5, "\x1b[H0 → 8\x1b[K\n8\x1b[K\n\x1b[J"},
	} {
		if got := inPlace("0 → 8\n8\n", c.width); got != c.want {
			t.Errorf("%d columns: got %q, want %q", c.width, got, c.want)
		}
	}
}

// TestDrawLeavesOut: of more changes than there is room for, those after the first are left out,
// and a line says so.
func TestDrawLeavesOut(t *testing.T) {
	for changes, want := range map[int32]string{
		9:  "0 1 2 3 4 5 6 7 8",
		10: "0 … 3 4 5 6 7 8 9",
		12: "0 … 5 6 7 8 9 10 11",
	} {
		var all []change
		for from := range changes {
			all = append(all, change{from: from, to: from + 1})
		}
		var out strings.Builder
		(&screen{out: &out, width: 80, height: 25}).draw(0, 0, sample{}, scaling.Decision{}, all)
		var got []string
		for line := range strings.Lines(out.String()) {
			switch words := strings.Fields(line); {
			case strings.Contains(line, "→"):
				got = append(got, words[2])
			case strings.Contains(line, "…"):
				got = append(got, "…")
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%d changes: got %s, want %s", changes, got, want)
		}
	}
}
