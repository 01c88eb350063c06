package web

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dashpot-project/dashpot/internal/explain"
	"github.com/dashpot-project/dashpot/internal/trace"
)

func TestCSV(t *testing.T) {
	r := newReader()
	r.series.Triggers = []string{`list "a,b"`, "added later"}
	r.series.Samples = slices.Insert(r.series.Samples, 0, explain.Sample{At: noon})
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

func TestCSVIsATrace(t *testing.T) {
	for _, trigger := range []string{"jobs", markup, "=1;2;3;4;5;6;7", "kube_deployment_spec_replicas", "time", "42", `sum(rate(x{a="b,c"}[1m]))`} {
		r := newReader()
		r.series.Triggers = []string{trigger}
		got, err := trace.Read(r.get("/ui/shop/worker/history.csv").Body, "history.csv", trace.Options{})
		if err != nil {
			t.Errorf("trigger %s: %v", trigger, err)
			continue
		}
		if len(got.Series) != 1 || !got.Start.Equal(noon) || fmt.Sprint(got.Series[0].Samples) != "[{0s 12.5} {1m0s NaN} {2m0s 1500}]" {
			t.Errorf("trigger %s: got %+v; want its values from noon, with a gap", trigger, got)
		}
	}
}
