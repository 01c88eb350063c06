package web

import (
	"slices"
	"testing"
)

func TestCSV(t *testing.T) {
	r := newReader()
	r.series.Triggers = []string{`list "a,b"`, "added later"}
	response := r.get("/ui/shop/worker/history.csv")
	const want = `time,"list ""a,b""",added later,desired_replicas,decided_replicas,current_replicas
2026-03-01T12:00:00Z,12.5,,3,2,0
2026-03-01T12:01:00Z,,,,,2
2026-03-01T12:02:00Z,1500,,,,2
`
	if got := response.Body.String(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if got := response.Header().Get("Content-Disposition"); got != "attachment; filename=shop-worker.csv" {
		t.Errorf("Content-Disposition is %q", got)
	}
}

func TestCSVHeaderHasNoFormulasOrDuplicates(t *testing.T) {
	got := csvHeader([]string{"=1+1", "\t@SUM(A1)", "a;=1\n-2", "time", "", "q", "q"})
	want := []string{"time", "'=1+1", "'@SUM(A1)", "a =1 -2", "time 2", "value", "q", "q 2", "desired_replicas", "decided_replicas", "current_replicas"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}
