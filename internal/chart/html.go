package chart

import (
	"crypto/sha256"
	_ "embed" // for the library and the page
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
)

// The files in third_party/uplot are unchanged copies from the npm package uplot.
var (
	//go:embed third_party/uplot/uPlot.iife.min.js
	libraryScript string
	//go:embed third_party/uplot/uPlot.min.css
	libraryStyle string
	//go:embed third_party/uplot/LICENSE
	libraryLicense string

	//go:embed static/chart.js
	chartScript string
	//go:embed static/parts.js
	partsScript string
	//go:embed static/chart.css
	chartStyle string
	//go:embed static/report.js
	reportScript string
	//go:embed static/report.html
	reportHTML string
)

// Script returns uPlot and the class StepChart, which draws the JSON form of Data.
func Script() string {
	return "/*!\n" + libraryLicense + "*/\n" + libraryScript + chartScript + partsScript
}

// Style returns the style sheet for a page with a chart.
func Style() string { return libraryStyle + "\n" + chartStyle }

// scriptBuckets leaves enough detail to zoom in about twentyfold.
const scriptBuckets = 20_000

// Data is a chart in the form that the script reads. Times are in seconds.
type Data struct {
	// Start is Unix time, or nil for an axis of elapsed time.
	Start       *float64    `json:"start"`
	Length      float64     `json:"length"`
	Description string      `json:"description"`
	Panels      []panelData `json:"panels"`
}

type panelData struct {
	Label string     `json:"label"`
	Lines []lineData `json:"lines"`
}

type lineData struct {
	Name   string     `json:"name"`
	Color  string     `json:"color"`
	At     []float64  `json:"at"`
	Values []*float64 `json:"values"`
}

// Data downsamples the chart for the script.
func (c Chart) Data() Data {
	length, colors := c.length(), c.colors()
	data := Data{Length: length.Seconds(), Description: c.describe(), Panels: []panelData{}}
	if !c.Start.IsZero() {
		data.Start = new(float64(c.Start.UnixMilli()) / 1000)
	}
	for _, panel := range c.Panels {
		lines := []lineData{}
		for _, line := range panel.Lines {
			points := downsample(line.Points, length, scriptBuckets)
			at, values := make([]float64, len(points)), make([]*float64, len(points))
			for i, p := range points {
				at[i] = float64(p.At.Milliseconds()) / 1000
				if !p.missing() {
					values[i] = &points[i].Value
				}
			}
			lines = append(lines, lineData{line.Name, colors[line.Name], at, values})
		}
		data.Panels = append(data.Panels, panelData{panel.Label, lines})
	}
	return data
}

// WriteHTML writes an interactive page that loads no other file.
func WriteHTML(w io.Writer, c Chart, table Table) error {
	page, err := template.New("report").Parse(reportHTML)
	if err != nil {
		return fmt.Errorf("parse the page template: %w", err)
	}
	script, style := Script()+reportScript, Style()
	return page.Execute(w, map[string]any{
		"Title": c.name(), "Note": c.Note, "Data": c.Data(), "Table": table,
		"Policy": fmt.Sprintf("default-src 'none'; script-src %s; style-src %s", hashSource(script), hashSource(style)),
		"Script": template.JS(script), //nolint:gosec // embedded files
		"Style":  template.CSS(style), //nolint:gosec // embedded files
	})
}

// hashSource allows an inline script or style sheet in a Content-Security-Policy.
func hashSource(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
