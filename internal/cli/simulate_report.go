package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dashpot-project/dashpot/internal/chart"
	"github.com/dashpot-project/dashpot/internal/simulate"
)

// table has one column per workload, because there are more measures than workloads.
func (r simulationReport) table() chart.Table {
	t := chart.Table{Header: []string{""}}
	for _, w := range r.Workloads {
		t.Header = append(t.Header, w.Name)
	}
	row := func(name string, cell func(*simulate.Result) any) {
		cells := []string{name}
		for _, w := range r.Workloads {
			cells = append(cells, fmt.Sprint(cell(w.Result)))
		}
		t.Rows = append(t.Rows, cells)
	}
	row("Replica-hours", func(s *simulate.Result) any { return formatHours(s.ReplicaHours) })
	row("Scale events", func(s *simulate.Result) any { return s.ScaleEvents })
	row("Direction changes", func(s *simulate.Result) any { return s.DirectionChanges })
	row("Cold starts", func(s *simulate.Result) any { return s.ColdStarts })
	row("Time at zero", func(s *simulate.Result) any { return s.AtZero })
	row("Time under-provisioned", func(s *simulate.Result) any { return s.UnderProvisioned })
	if r.Jobs > 0 {
		row("Wait, p50", func(s *simulate.Result) any { return s.Jobs.WaitP50 })
		row("Wait, p95", func(s *simulate.Result) any { return s.Jobs.WaitP95 })
		row("Wait, p99", func(s *simulate.Result) any { return s.Jobs.WaitP99 })
		row("Largest backlog", func(s *simulate.Result) any { return s.Jobs.MaxBacklog })
		row("Jobs on removed pods", func(s *simulate.Result) any { return s.Jobs.OnRemovedPods })
		row("Jobs waiting at the end", func(s *simulate.Result) any { return s.Jobs.Unserved })
	}
	return t
}

func formatHours(hours float64) string {
	if hours < 10 {
		return fmt.Sprintf("%.2f", hours)
	}
	return fmt.Sprintf("%.1f", hours)
}

func printResultTable(w io.Writer, t chart.Table) error {
	out := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(out)
	for _, row := range append([][]string{t.Header}, t.Rows...) {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = printable(cell)
		}
		fmt.Fprintln(out, strings.Join(cells, "\t"))
	}
	fmt.Fprintln(out)
	return out.Flush()
}

func (r loadReport) printHeading(w io.Writer) {
	printWrapped(w, "", r.Description)
	for _, note := range r.Notes {
		printWrapped(w, "note: ", note)
	}
}

func (r simulationReport) print(w io.Writer) error {
	r.printHeading(w)
	if err := printResultTable(w, r.table()); err != nil {
		return err
	}
	if r.Jobs > 0 {
		fmt.Fprintf(w, "The jobs alone need %s replica-hours.\n", formatHours(r.WorkHours))
	}
	for _, workload := range r.Workloads {
		printWrapped(w, workload.Name+": ", strings.Join(workload.Notes, "; "))
	}
	return nil
}

func (r simulationReport) draw(path, format string, load *simulate.Load) (err error) {
	replicas, backlog := chart.Panel{Label: "Replicas"}, chart.Panel{Label: "Waiting jobs"}
	for _, w := range r.Workloads {
		changes, waiting := chart.Line{Name: w.Name}, chart.Line{Name: w.Name}
		for _, c := range w.Changes {
			changes.Points = append(changes.Points, chart.Point{At: time.Duration(c.At), Value: float64(c.Replicas)})
		}
		for _, s := range w.Backlog {
			waiting.Points = append(waiting.Points, chart.Point{At: s.At, Value: float64(s.Jobs)})
		}
		replicas.Lines, backlog.Lines = append(replicas.Lines, changes), append(backlog.Lines, waiting)
	}
	c := chart.Chart{Title: "Simulated replicas", Note: r.Description, Start: load.Start, Length: load.Length}
	if c.Panels = []chart.Panel{loadPanel(load), replicas}; load.HasJobs() {
		c.Panels = append(c.Panels, backlog)
	}
	var content bytes.Buffer
	if format == ".svg" {
		err = chart.WriteSVG(&content, c)
	} else {
		err = chart.WriteHTML(&content, c, r.table())
	}
	if err == nil {
		err = os.WriteFile(path, content.Bytes(), 0o644) //nolint:gosec // a chart is for sharing
	}
	if err != nil {
		return fmt.Errorf("--chart: %w", err)
	}
	return nil
}

func loadPanel(load *simulate.Load) chart.Panel {
	if load.HasJobs() {
		line := chart.Line{Name: "jobs per minute"}
		step := min(time.Minute, max(time.Second, load.Length/100))
		for at := time.Duration(0); at < load.Length; at += step {
			end := min(at+step, load.Length)
			line.Points = append(line.Points, chart.Point{At: at, Value: float64(load.JobsBefore(end)-load.JobsBefore(at)) / step.Minutes()})
		}
		return chart.Panel{Label: "Arrivals", Lines: []chart.Line{line}}
	}
	panel := chart.Panel{Label: "Metric value"}
	for _, s := range load.Series {
		line := chart.Line{Name: s.Name, Points: make([]chart.Point, len(s.Samples))}
		for i, sample := range s.Samples {
			line.Points[i] = chart.Point(sample)
		}
		panel.Lines = append(panel.Lines, line)
	}
	return panel
}
