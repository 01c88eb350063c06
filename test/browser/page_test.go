//go:build e2e

package browser

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/trace"
)

const (
	names       = "[...document.querySelectorAll('tbody a')].map((a) => a.innerText).join(' ') + '.'"
	metricValue = "`[${$('.numbers dd').innerText}]`"
	chartValue  = "`[${$('.chart-key b').innerText}]`"
	// newestMarker is the marker's offset from the center of the chart, and its time.
	newestMarker = `(({data, markers}, at = markers.at(-1).at) =>
		Math.round(((at - data.start) / data.length - 0.5) * $('.u-over').clientWidth) + ' ' + new Date(Math.round(at * 1000)).toISOString()
	)(JSON.parse($('#chart-data').textContent))`
)

// TestPage is one visit: each step starts where the one before it ended.
func TestPage(t *testing.T) {
	s, b := startScaler(t), startBrowser(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T, *scaler, *browser)
	}{
		{"the first workloads appear", firstWorkloads},
		{"search and open with the keyboard", search},
		{"a hostile name is text", hostileName},
		{"an update keeps zoom and focus", liveUpdate},
		{"an update keeps the selection", selection},
		{"a past time", pastTime},
		{"the CSV is a trace", download},
		{"dark and narrow", appearance},
		{"a lost connection", lostConnection},
	} {
		t.Log(step.name)
		step.run(t, s, b)
	}
}

func firstWorkloads(t *testing.T, s *scaler, b *browser) {
	b.open(s.url)
	b.waitForText("main", "No workloads yet")
	b.screenshot("empty")

	s.push(t, hostile, 12)
	s.redis.Set(t.Context(), "not-a-list", "text", 0)
	var polling sync.WaitGroup
	t.Cleanup(polling.Wait)
	for name, queue := range map[string]string{"mailer": "mails", "worker": hostile, "zip": "not-a-list"} {
		polling.Go(func() {
			for t.Context().Err() == nil {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				s.poll(ctx, name, queue) // the page shows failures
				cancel()
				time.Sleep(500 * time.Millisecond)
			}
		})
	}
	b.waitFor(names, "zip mailer worker.")
	b.waitForText("#total", "1 needs attention")
	b.waitForText("tbody", hostile)
	b.want(injected, "0")
	b.screenshot("list")
}

func search(_ *testing.T, _ *scaler, b *browser) {
	b.press(tab + tab + "workx")
	b.waitForText("main", "No workload matches “workx”")
	b.press(backspace)
	b.waitForText("#total", "1 found")
	b.want(names, "worker.")
	b.want("location.search", "?q=work")
	b.press(tab + enter)
	b.waitForText("h1", "shop / worker")
	b.waitFor(metricValue, "[12]")
	b.waitForText("#when", "Asia/Tokyo")
}

func hostileName(_ *testing.T, _ *scaler, b *browser) {
	b.waitForText(".steps", hostile)
	b.waitForText(".chart-key", hostile)
	b.want(injected, "0")
}

func liveUpdate(t *testing.T, s *scaler, b *browser) {
	b.waitFor("JSON.parse($('#chart-data').textContent).data.length > 3", "true")
	b.drag(".u-over", -300, 300)
	b.waitFor(zoomed, "true")
	b.click("h1")
	b.eval("$('a[download]').focus()")

	s.push(t, hostile, 28)
	b.waitFor(metricValue, "[40]")
	b.waitFor(chartValue, "[40]")
	b.waitForText(".changes", "to 8")
	b.want(zoomed, "true")
	b.want("document.activeElement.innerText", "Download CSV")
	b.click(".chart-bar button")
	b.waitFor(zoomed, "false")
}

func selection(t *testing.T, s *scaler, b *browser) {
	selected := b.eval("(getSelection().selectAllChildren($('.numbers')), getSelection())")
	s.push(t, hostile, 20)
	eventually(t, "the new value on the server", func() error {
		page, err := get(b.eval("location.href"))
		if err == nil && !strings.Contains(page, "<dd>60</dd>") {
			return fmt.Errorf("got %s", page)
		}
		return err
	})
	b.waitForText("#connection", "Paused")
	b.want("getSelection()", selected)
	b.eval("getSelection().removeAllRanges()")
	b.waitFor(metricValue, "[60]")
	b.waitForText(".changes", "to 12")
	b.screenshot("workload")
}

func pastTime(t *testing.T, _ *scaler, b *browser) {
	b.eval("[...document.querySelectorAll('.changes li')].find((li) => li.innerText.includes('to 8')).querySelector('a').focus()")
	b.press(enter)
	b.waitFor(metricValue, "[40]")
	b.waitForText(".changes .marked", "to 8")
	then := b.eval("$('#at').value")
	b.screenshot("past")

	b.click(".decision .end")
	b.waitFor(metricValue, "[60]")

	// The chart moves with each update, so a click may miss.
	eventually(t, "a click on the newest marker", func() error {
		var x int
		var at string
		fmt.Sscan(b.eval(newestMarker), &x, &at)
		b.drag(".uplot:last-child .u-over", x+3, x+3)
		if got := b.eval("new URLSearchParams(location.search).get('at')"); got != at {
			return fmt.Errorf("got the time %s; want %s", got, at)
		}
		return nil
	})
	b.waitForText(".changes .marked", "to 12")

	const submit = "($('#at').value = %q, $('.time button').click())"
	b.eval(fmt.Sprintf(submit, then))
	b.waitFor(metricValue, "[40]")
	b.eval(fmt.Sprintf(submit, "2020-01-01T00:00:01"))
	b.waitForText("#headline", "no decision from this time")
	b.click(".decision .end")
	b.waitFor(metricValue, "[60]")
}

func download(t *testing.T, _ *scaler, b *browser) {
	csv, err := get(b.eval("$('a[download]').href"))
	if err != nil {
		t.Fatal(err)
	}
	load, err := trace.Read(strings.NewReader(csv), "history.csv", trace.Options{})
	if err != nil {
		t.Fatalf("%v in\n%s", err, csv)
	}
	if samples := load.Series[0].Samples; len(load.Series) != 1 || samples[len(samples)-1].Value != 60 {
		t.Errorf("got %+v; want one series that ends with 60", load.Series)
	}
}

func appearance(_ *testing.T, _ *scaler, b *browser) {
	const dark = "getComputedStyle(document.body).backgroundColor.match(/\\d+/)[0] < 128"
	for scheme, want := range map[string]string{"light": "false", "dark": "true"} {
		b.devtools("Emulation.setEmulatedMedia", object{"features": []object{{"name": "prefers-color-scheme", "value": scheme}}})
		b.waitFor(dark, want)
		b.screenshot(scheme)
	}
	b.devtools("Emulation.setDeviceMetricsOverride", object{"width": 390, "height": 1400, "deviceScaleFactor": 1, "mobile": false})
	b.waitFor("$('.uplot').offsetWidth < 390 && document.documentElement.scrollWidth <= 390", "true")
	b.screenshot("narrow")
	b.devtools("Emulation.clearDeviceMetricsOverride", object{})
}

func lostConnection(_ *testing.T, s *scaler, b *browser) {
	s.process.Kill()
	b.waitForText("#failure", "Lost the connection")
	b.waitForText(".changes", "to 8")
	b.screenshot("lost")
	s.start()
	b.waitForText("#connection", "Live")
	b.want("$('#failure').hidden", "true")
	b.waitForText(".changes", "to 8") // Redis has kept the history
}
