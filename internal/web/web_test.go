package web

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
)

const markup = `</script><img src=x onerror="alert(1)">`

var (
	noon   = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	worker = explain.ID{Kind: "ScaledObject", Namespace: "shop", Name: "worker"}
)

// reader has workloads whose history starts at noon.
type reader struct {
	workloads      []explain.Summary
	series         explain.Series
	err, seriesErr error
}

func newReader() *reader {
	return &reader{
		workloads: []explain.Summary{{ID: worker, At: noon.Add(time.Hour), Trigger: markup, Reason: markup, State: explain.Failing, Problem: true}},
		series: explain.Series{
			ID: worker, Triggers: []string{markup},
			Samples: []explain.Sample{
				{At: noon, Values: []*float64{new(12.5)}, Desired: new(int32(3)), Decided: new(int32(2)), Current: new(int32(0))},
				{At: noon.Add(time.Minute), Values: []*float64{nil}, Current: new(int32(2))},
				{At: noon.Add(2 * time.Minute), Values: []*float64{new(1500.0)}, Current: new(int32(2))},
			},
			Changes: []explain.Change{{At: noon.Add(time.Minute + time.Millisecond), To: 2, Text: markup}},
		},
	}
}

func (r *reader) List(_ context.Context, f explain.Filter) (list explain.List, err error) {
	for _, w := range r.workloads {
		if !strings.Contains(w.Name, f.Search) {
			continue
		}
		if list.Total++; list.Total > f.Offset && (f.Limit == 0 || len(list.Workloads) < f.Limit) {
			list.Workloads = append(list.Workloads, w)
		}
	}
	return list, r.err
}

func (r *reader) Explain(_ context.Context, id explain.ID, at time.Time, zone *time.Location) (explain.Report, error) {
	switch {
	case r.err != nil:
		return explain.Report{}, r.err
	case id.Name != worker.Name || !at.IsZero() && at.Before(noon):
		return explain.Report{}, fmt.Errorf("%w for %s/%s", explain.ErrNotFound, id.Namespace, id.Name)
	case id.Kind == "" && len(r.workloads) > 1:
		return explain.Report{}, explain.ErrAmbiguous
	}
	return explain.Report{
		Summary: r.workloads[0], Headline: "Asked for " + at.In(zone).Format(time.DateTime), Next: &explain.Next{Text: markup},
		Steps: []explain.Step{{Text: markup}}, Findings: []explain.Finding{{Text: markup, Fix: markup}}, Warnings: []string{markup}, Notice: markup,
	}, nil
}

func (r *reader) Series(context.Context, explain.ID, *time.Location) (explain.Series, error) {
	return r.series, errors.Join(r.err, r.seriesErr)
}

func (r *reader) get(path string, headers ...string) *httptest.ResponseRecorder {
	request, response := httptest.NewRequest(http.MethodGet, path, http.NoBody), httptest.NewRecorder()
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	New(r, slog.New(slog.DiscardHandler)).ServeHTTP(response, request)
	return response
}

func want(t *testing.T, response *httptest.ResponseRecorder, status int, texts ...string) {
	t.Helper()
	body := html.UnescapeString(response.Body.String())
	if response.Code != status {
		t.Errorf("status %d; want %d", response.Code, status)
	}
	for _, text := range texts {
		if !strings.Contains(body, text) {
			t.Errorf("no %q in\n%s", text, body)
		}
	}
}

func TestListPages(t *testing.T) {
	r := &reader{}
	want(t, r.get("/ui/"), http.StatusOK, "No workloads yet")
	for i := range 10_000 {
		r.workloads = append(r.workloads, explain.Summary{ID: explain.ID{Namespace: "shop", Name: fmt.Sprint("w", i)}})
	}
	first := r.get("/ui/?page=-3")
	want(t, first, http.StatusOK, "1–50 of 10,000", `rel="prev">`, `href="/ui/?page=2"`)
	if rows := strings.Count(first.Body.String(), "<tr data-key"); rows != pageSize {
		t.Errorf("%d rows; want %d", rows, pageSize)
	}
	want(t, r.get("/ui/?q=w99&page=2"), http.StatusOK, "51–100 of 111", `href="/ui/?q=w99"`, `href="/ui/?page=3&q=w99"`)
	want(t, r.get("/ui/?page=900"), http.StatusOK, "9,951–10,000 of 10,000", `rel="next">`)
	want(t, r.get("/ui/?q=x"), http.StatusOK, "No workload matches “x”")
}

func TestUsersTextStaysText(t *testing.T) {
	const escaped = "%3Cimg%20src=x%3E"
	for _, path := range []string{"/ui/", "/ui/?q=" + escaped, "/ui/shop/worker", "/ui/shop/" + escaped, "/ui/shop/worker?at=" + escaped} {
		response := newReader().get(path)
		if body := response.Body.String(); strings.Contains(body, "<img src=x") || !strings.Contains(body, "&lt;img src=x") {
			t.Errorf("%s does not show the markup as text:\n%s", path, body)
		}
		if got := response.Header().Get("Content-Security-Policy"); !strings.HasPrefix(got, "default-src 'none'") || strings.Contains(got, "unsafe") {
			t.Errorf("%s has the policy %q", path, got)
		}
	}
}

func TestChartData(t *testing.T) {
	body := newReader().get("/ui/shop/worker").Body.String()
	var view chartView
	if err := json.Unmarshal([]byte(regexp.MustCompile(`application/json">(.*)</script>`).FindStringSubmatch(body)[1]), &view); err != nil {
		t.Fatal(err)
	}
	if values := view.Data.Panels[0].Lines[0].Values; len(values) != 3 || *values[0] != 12.5 || values[1] != nil {
		t.Errorf("the metric has the values %v; want 12.5, a gap and 1500", values)
	}
	if m := view.Markers[0]; m.Text != markup || m.At != float64(noon.UnixMilli()+60_001)/1000 {
		t.Errorf("the marker is %+v; want the time and text of its change", m)
	}
}

func TestChartExtendsOnlyARecentSample(t *testing.T) {
	for now, want := range map[time.Duration]float64{3 * time.Minute: 180, time.Hour: 120} {
		if got := chartOf(newReader().series, noon.Add(now)).Data().Length; got != want {
			t.Errorf("after %v the chart has %v s; want %v", now, got, want)
		}
	}
}

func TestChartMarksTheExplainedDecision(t *testing.T) {
	decided := noon.Add(1500 * time.Millisecond)
	view := workloadView{frame: frame{Zone: time.UTC}, At: noon.Add(time.Second), Report: &explain.Report{Summary: explain.Summary{At: decided}}}
	view.fill(*view.Report, newReader().series)
	if got, want := *view.Chart.Chosen, unixSeconds(decided); got != want {
		t.Errorf("the chart marks %f; want %f", got, want)
	}
}

func TestPastTimes(t *testing.T) {
	r := newReader()
	for _, at := range []string{"2026-03-01T21:30", "2026-03-01T21:30:00", "2026-03-01T12:30:00.000Z", "2026-03-01T13:30:00+01:00"} {
		want(t, r.get("/ui/shop/worker?at="+at, "Cookie", zoneCookie+"=Asia/Tokyo"), http.StatusOK,
			"Asked for 2026-03-01 21:30:00", "As of Mar 1, 21:30:00 (Asia/Tokyo)", `aria-current="true"`, "Back to now")
	}
	want(t, r.get("/ui/shop/worker", "Cookie", zoneCookie+"=Mars/Olympus"), http.StatusOK, "Decided Mar 1, 13:00:00 (UTC)")
	want(t, r.get("/ui/shop/worker?at=2026-03-01T11:00"), http.StatusOK, "Choose a later time", `id="chart"`)
	want(t, r.get("/ui/shop/worker?at=noon"), http.StatusBadRequest, `"noon" is not a time`)
}

func TestFailures(t *testing.T) {
	r := newReader()
	want(t, r.get("/ui/shop"), http.StatusNotFound, "Page not found")
	want(t, r.get("/ui/static/page.js?at=2026-03-01T11:00"), http.StatusNotFound, "No decision found for static/page.js.")
	r.seriesErr = errors.New("redis is loading")
	want(t, r.get("/ui/shop/worker"), http.StatusOK, "Asked for", "Cannot read the history: redis is loading")
	r.workloads = append(r.workloads, explain.Summary{ID: explain.ID{Kind: "ScaledJob", Namespace: "shop", Name: "worker"}})
	want(t, r.get("/ui/shop/worker"), http.StatusConflict, "worker?kind=ScaledObject", "worker?kind=ScaledJob")
	r.err = errors.New("connection refused")
	for _, path := range []string{"/ui/", "/ui/shop/worker", "/ui/shop/worker/history.csv"} {
		want(t, r.get(path), http.StatusServiceUnavailable, "connection refused")
	}
}

func TestStaticFilesAreRevalidated(t *testing.T) {
	r := newReader()
	first := r.get("/ui/_static/page.js")
	want(t, first, http.StatusOK, "var uPlot", "class StepChart", zoneCookie)
	want(t, r.get("/ui/_static/page.js", "If-None-Match", first.Header().Get("ETag")), http.StatusNotModified)
}

func TestNumber(t *testing.T) {
	for value, text := range map[float64]string{0: "0", 0.00123: "0.00123", 999.999: "1,000", -123456.789: "-123,456.79", 1e20: "1e+20"} {
		if got := number(&value); got != text {
			t.Errorf("%v is %q; want %q", value, got, text)
		}
	}
	if number(nil) != missing || replicas(nil) != missing {
		t.Error("missing data is shown as a number")
	}
}
