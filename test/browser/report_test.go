//go:build e2e

package browser

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/chart"
)

// hostile runs a script if it is taken for HTML, and is a formula in a spreadsheet.
const hostile = `=1+1</script><img src=x onerror=alert(1)>`

const (
	zoomed   = "!$('.chart-bar button').hidden"
	injected = "document.querySelectorAll('main img').length"
)

func TestReportFile(t *testing.T) {
	const samples = 120_000
	load := make([]chart.Point, samples)
	for i := range load {
		load[i] = chart.Point{At: time.Duration(i) * 10 * time.Second, Value: 40 + 30*math.Sin(float64(i)/1375) + float64(i%7)}
		if i > samples*0.48 && i < samples*0.52 {
			load[i].Value = math.NaN()
		}
	}
	c := chart.Chart{Title: hostile, Length: samples * 10 * time.Second, Panels: []chart.Panel{
		{Label: "Load", Lines: []chart.Line{{Name: hostile, Points: load}}},
		{Label: "Replicas", Lines: []chart.Line{{Name: "worker", Points: []chart.Point{{At: 0, Value: 3}, {At: 48 * time.Hour, Value: 7}}}}},
	}}
	var page strings.Builder
	if err := chart.WriteHTML(&page, c, chart.Table{Header: []string{"Manifest", "Replica-hours"}, Rows: [][]string{{hostile, "2,141"}}}); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(path, []byte(page.String()), 0o644); err != nil {
		t.Fatal(err)
	}

	b := startBrowser(t)
	b.open("file://" + path)
	b.waitForText(".chart-key", hostile)
	b.want(injected, "0")

	// One cursor shows the values of both panels.
	b.click(".u-over")
	b.waitFor("[...document.querySelectorAll('.chart-key b')].map((b) => b.innerText)", "no data,7")
	b.screenshot("report")

	// A drag in one panel zooms both: their centers move from day 7 to about day 1.5.
	b.drag(".u-over", -440, -360)
	b.waitFor(zoomed, "true")
	b.click(".uplot:last-child .u-over")
	b.waitForText(".chart-status", "1d ")
	b.waitFor("[...document.querySelectorAll('.chart-key b')].map((b) => b.innerText)", ",3")
	b.screenshot("report-zoomed")

	b.press("0")
	b.waitFor(zoomed, "false")
	b.press("+")
	b.waitFor(zoomed, "true")
}
