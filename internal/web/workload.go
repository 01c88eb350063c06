package web

import (
	"errors"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/internal/chart"
	"github.com/dashpot-project/dashpot/internal/explain"
)

// currentFor is how long the chart extends the last sample to the present. The history has an
// unchanged decision only once a minute.
const currentFor = 2 * time.Minute

type workloadView struct {
	frame
	ID explain.ID
	// At is the chosen time, or zero for the latest decision.
	At time.Time
	// Field is the value of the time field.
	Field string
	// Report is nil if At is before the first decision.
	Report  *explain.Report
	Notices []string
	// Chart is nil without history.
	Chart *chartView
	// Changes are newest first. Chosen is the index of the last one up to At, or -1.
	Changes []explain.Change
	Chosen  int
}

// chartView is read by the script. Times are Unix seconds.
type chartView struct {
	Data    chart.Data `json:"data"`
	Markers []marker   `json:"markers"`
	Chosen  *float64   `json:"chosen"`
}

type marker struct {
	At   float64 `json:"at"`
	Text string  `json:"text"`
}

func (s *server) workload(w http.ResponseWriter, r *http.Request) {
	id, zone := requestedID(r), zone(r)
	at, err := parseTime(r.URL.Query().Get("at"), zone)
	if err != nil {
		s.message(w, r, http.StatusBadRequest, message{Title: "Invalid time", Text: sentence(err.Error()), Choices: []explain.ID{id}})
		return
	}
	view := workloadView{frame: frame{id.Namespace + "/" + id.Name, zone}, At: at, Chosen: -1}
	report, err := s.reader.Explain(r.Context(), id, at, zone)
	if err == nil {
		view.Report = &report
	} else if errors.Is(err, explain.ErrNotFound) && !at.IsZero() {
		// The chart is still useful for choosing a later time.
		report, err = s.reader.Explain(r.Context(), id, time.Time{}, zone)
	}
	if err != nil {
		s.fail(w, r, err)
		return
	}
	series, err := s.reader.Series(r.Context(), report.ID, zone)
	if err != nil {
		s.logFailure(r, err)
		series = explain.Series{Changes: report.Changes, Notice: "Cannot read the history: " + err.Error()}
	}
	view.fill(report, series)
	s.render(w, http.StatusOK, "workload.html", view)
}

func (v *workloadView) fill(report explain.Report, series explain.Series) {
	v.ID = report.ID
	v.Notices = slices.DeleteFunc(slices.Compact([]string{report.Notice, series.Notice}), func(s string) bool { return s == "" })
	v.Changes = slices.Clone(series.Changes)
	slices.Reverse(v.Changes)
	v.Field = report.At.In(v.Zone).Format(fieldLayout)
	if !v.At.IsZero() {
		v.Field = v.At.In(v.Zone).Format(fieldLayout)
		// The reader explains the last decision of a second.
		v.Chosen = slices.IndexFunc(v.Changes, func(c explain.Change) bool { return c.At.Unix() <= v.At.Unix() })
	}
	if len(series.Samples) == 0 {
		return
	}
	v.Chart = &chartView{Data: chartOf(series, time.Now()).Data(), Markers: []marker{}}
	for _, change := range series.Changes {
		v.Chart.Markers = append(v.Chart.Markers, marker{unixSeconds(change.At), change.Text})
	}
	if !v.At.IsZero() {
		v.Chart.Chosen = new(unixSeconds(v.At))
		if v.Report != nil && v.Report.At.After(v.At) { // later in the same second
			v.Chart.Chosen = new(unixSeconds(v.Report.At))
		}
	}
}

func unixSeconds(t time.Time) float64 { return float64(t.UnixMilli()) / 1000 }

// chartOf draws a series that has samples.
func chartOf(series explain.Series, now time.Time) chart.Chart {
	start := series.Samples[0].At
	line := func(name string, value func(explain.Sample) float64) chart.Line {
		points := make([]chart.Point, len(series.Samples))
		for i, sample := range series.Samples {
			points[i] = chart.Point{At: sample.At.Sub(start), Value: value(sample)}
		}
		return chart.Line{Name: name, Points: points}
	}
	metrics := chart.Panel{Label: "Metric value"}
	for i, trigger := range series.Triggers {
		metrics.Lines = append(metrics.Lines, line(trigger, func(s explain.Sample) float64 { return valueOf(s, i) }))
	}
	c := chart.Chart{Start: start}
	if now.Sub(series.Samples[len(series.Samples)-1].At) < currentFor {
		c.Length = now.Sub(start)
	}
	if len(metrics.Lines) > 0 {
		c.Panels = append(c.Panels, metrics)
	}
	c.Panels = append(c.Panels, chart.Panel{Label: "Replicas", Lines: []chart.Line{
		line("Current", func(s explain.Sample) float64 { return orNaN(s.Current) }),
		line("Desired", func(s explain.Sample) float64 { return orNaN(s.Desired) }),
		line("Decided", func(s explain.Sample) float64 { return orNaN(s.Decided) }),
	}})
	return c
}

func valueOf(sample explain.Sample, trigger int) float64 {
	if trigger >= len(sample.Values) {
		return math.NaN()
	}
	return orNaN(sample.Values[trigger])
}

func orNaN[T int32 | float64](v *T) float64 {
	if v == nil {
		return math.NaN()
	}
	return float64(*v)
}
