// Package cron implements the cron trigger: a replica count during a recurring time window.
package cron

import (
	"context"
	"fmt"
	"strings"
	"time"
	_ "time/tzdata" // a policy's zone is known wherever this table is, in an image without files too

	"github.com/robfig/cron/v3"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// cronInterval bounds how late a window starts or ends. Each new sample is a write to the
// store.
const cronInterval = 5 * time.Second

const cronFormat = "a five-field cron expression: minute, hour, day of month, month, day of week"

var (
	cronStartKey = metadata.Key{
		Name: "start", Required: true, Format: cronFormat,
		Meaning: "Start of the window, in timezone.",
	}
	cronEndKey = metadata.Key{
		Name: "end", Required: true, Format: cronFormat,
		Meaning: "End of the window. Must differ from start.",
	}
	timezoneKey = metadata.Key{
		Name: "timezone", Default: "UTC", Format: "a case-sensitive IANA time zone, such as Europe/London",
		Meaning: "Time zone of start and end, including daylight saving time.",
	}
	desiredReplicasKey = metadata.Key{
		Name: "desiredReplicas", Kind: metadata.Whole, Range: metadata.Range{Min: 1, Max: 1e6}, Required: true,
		Meaning: "Desired replicas during the window. Outside it the value is 0.",
	}
)

// Register adds the cron trigger. Its value is a replica count, so no tolerance applies.
func Register(r *driver.Registry) {
	driver.Register(r, read, driver.Type{
		Name:     "cron",
		Keys:     []metadata.Key{cronStartKey, cronEndKey, timezoneKey, desiredReplicasKey},
		Interval: cronInterval,
		Parse: func(m *metadata.Map) (scaling.Trigger, string) {
			const one = 1000
			w := parseWindow(m)
			return scaling.Trigger{Target: one, Counts: true, Query: w}, w.metric()
		},
	})
}

type cronWindow struct {
	start, end cron.SpecSchedule
	// startText, endText and zoneText are what was written.
	startText, endText, zoneText string
	zone                         *time.Location
	desired                      int32
	// name is the window, asks the window and the count.
	name, asks string
}

var _ scaling.Detailed = (*cronWindow)(nil)

// Server is one for all windows: the clock of this process.
func (w *cronWindow) Server() string { return "clock" }

// String omits desiredReplicas, so that the scaling state survives a change of the count.
func (w *cronWindow) String() string { return w.name }

// Asks adds desiredReplicas to String.
func (w *cronWindow) Asks() string { return w.asks }

// metric is the name that KEDA gives the metric, but for the characters that it replaces
// in all names.
func (w *cronWindow) metric() string {
	letters := strings.NewReplacer(" ", "", "*", "x", "/", "Sl", "?", "Qm", ",", "Cm")
	return "cron-" + w.zoneText + "-" + letters.Replace(w.startText) + "-" + letters.Replace(w.endText)
}

func parseWindow(m *metadata.Map) *cronWindow {
	w := &cronWindow{zoneText: m.Text(timezoneKey), desired: m.Whole(desiredReplicasKey)}
	w.start, w.startText = parseCron(m, cronStartKey)
	w.end, w.endText = parseCron(m, cronEndKey)
	if w.startText != "" && m.Text(cronStartKey) == m.Text(cronEndKey) {
		m.Problem(cronEndKey, "it equals start, so the window would never end")
	}
	zone, err := time.LoadLocation(w.zoneText)
	if zone == time.Local { // it must not depend on the pod
		m.Warn("timezone: Local is treated as UTC; name the time zone")
		zone = time.UTC
	}
	if err != nil {
		m.Problem(timezoneKey, "")
		zone = time.UTC
	}
	w.zone = zone
	if w.startText != "" && w.endText != "" {
		w.warn(m)
	}
	w.name = fmt.Sprintf("cron %s to %s %s", w.startText, w.endText, failure.OneLine(w.zoneText))
	w.asks = fmt.Sprintf("%s for %d", w.name, w.desired)
	return w
}

// parseCron reads one expression, and returns it with single spaces; or empty, and what
// is wrong is reported.
func parseCron(m *metadata.Map, k metadata.Key) (cron.SpecSchedule, string) {
	text := strings.Join(strings.Fields(m.Text(k)), " ")
	if text == "" { // which is reported
		return cron.SpecSchedule{}, ""
	}
	if strings.Contains(text, "TZ=") && !strings.Contains(text, " ") { // the parser would panic
		m.Problem(k, "")
		return cron.SpecSchedule{}, ""
	}
	schedule, err := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow).Parse(text)
	if err != nil {
		m.Problem(k, failure.Truncate(err.Error()))
		return cron.SpecSchedule{}, ""
	}
	spec, ok := schedule.(*cron.SpecSchedule)
	if !ok {
		m.Problem(k, "")
		return cron.SpecSchedule{}, ""
	}
	return *spec, text
}

// leapYear has every date that there is, and cron looks ahead for five years.
var leapYear = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// at applies KEDA's rule: the window is open unless its next start precedes its next end.
func (w *cronWindow) at(moment time.Time) scaling.Outcome {
	moment = moment.In(w.zone)
	start, end := w.start.Next(moment), w.end.Next(moment)
	switch {
	case start.IsZero():
		return scaling.Outcome{Value: float64(w.desired), Note: "always active: start never occurs"}
	case end.IsZero():
		return scaling.Outcome{Note: "never active: end never occurs"}
	case start.Before(end):
		return scaling.Outcome{Note: "from " + w.show(start)}
	}
	return scaling.Outcome{Value: float64(w.desired), Note: "until " + w.show(end)}
}

func (w *cronWindow) show(moment time.Time) string {
	return moment.Format("Mon 2006-01-02 15:04 ") + w.zoneText
}

// read uses one instant for all windows, so that adjacent windows leave no gap.
func read(_ context.Context, windows []*cronWindow) ([]scaling.Outcome, error) {
	now := time.Now()
	outcomes := make([]scaling.Outcome, len(windows))
	for i, w := range windows {
		outcomes[i] = w.at(now)
	}
	return outcomes, nil
}

// warn reports schedules that KEDA accepts but that are unlikely to work as intended.
func (w *cronWindow) warn(m *metadata.Map) {
	start, end := w.start.Next(leapYear), w.end.Next(leapYear)
	if start.IsZero() || end.IsZero() {
		m.Remark("the window is %s", w.at(leapYear).Note)
		return
	}
	if w.start == w.end {
		m.Remark("the window is always active: start and end are the same schedule")
		return
	}
	const layout = "Monday 15:04"
	if from, to := repeats(&w.end, &w.start); !from.IsZero() {
		m.Warn("end: occurs again before the next start, so the window stays active, for example from %s to %s; give start and end matching days",
			from.Format(layout), to.Format(layout))
	} else if from, to := repeats(&w.start, &w.end); !from.IsZero() {
		m.Warn("start: occurs again before the next end, and only the last one opens the window: for example %s instead of %s",
			to.Format(layout), from.Format(layout))
	}
}

// repeats finds consecutive occurrences of a without one of b between them. It looks in UTC,
// so that daylight saving time causes no warning.
func repeats(a, b cron.Schedule) (first, last time.Time) {
	last = a.Next(b.Next(leapYear))
	for range 62 { // two months of a daily schedule
		next := a.Next(last)
		repeated := next.Before(b.Next(last))
		if next.IsZero() || (!repeated && !first.IsZero()) {
			break
		}
		if repeated && first.IsZero() {
			first = last
		}
		last = next
	}
	return first, last
}
