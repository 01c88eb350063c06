//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"net/url"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/explain"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// report returns a scaler's explanation for a time, or for now if that is zero.
func (w *workload) report(pod int, at time.Time) (report explain.Report, err error) {
	address := fmt.Sprintf("http://%s/v1/workloads/%s/%s", w.pair.HTTPAddr(pod), w.Namespace, scenario.Worker)
	if !at.IsZero() {
		address += "?at=" + url.QueryEscape(at.Format(time.RFC3339))
	}
	body, err := scenario.Get(w.T.Context(), address)
	if err != nil {
		return report, fmt.Errorf("%w: %s", err, body)
	}
	err = json.Unmarshal([]byte(body), &report)
	return report, err
}

// awaitCause waits until both scalers explain a replica count by a cause.
func (w *workload) awaitCause(cause explain.Cause, replicas int32) (report explain.Report) {
	w.T.Helper()
	scenario.Eventually(w.T, func() (err error) {
		for pod := range w.pair.Count() {
			if report, err = w.report(pod, time.Time{}); err != nil {
				return err
			}
			moving := report.State == explain.ScalingUp || report.State == explain.ScalingDown
			if report.Cause != cause || report.Current == nil || *report.Current != replicas || moving {
				return fmt.Errorf("got %s (%s), want %s at %d replicas", report.Cause, report.Headline, cause, replicas)
			}
		}
		return nil
	})
	w.T.Log(report.Headline)
	return report
}

// awaitPredicted waits for a replica count, and compares the time with a report's prediction.
// Load moves KEDA's polls and delays the HPA, so only the full run has tight bounds.
func (w *workload) awaitPredicted(report explain.Report, replicas int32) {
	w.T.Helper()
	if report.Next == nil || report.Next.At.IsZero() {
		w.T.Fatalf("no time is predicted: %+v", report)
	}
	late := w.Await(replicas, time.Minute).Sub(report.Next.At)
	w.T.Logf("%s: %d replicas %v after the predicted time", report.Cause, replicas, late.Round(100*time.Millisecond))
	bound := hpaSync + time.Second // predictions are in whole seconds
	if replicas == 0 {
		bound = (polling + 1) * time.Second // KEDA takes this step
	}
	if late < -3*polling*time.Second || scenario.Full() && late.Abs() > bound {
		w.T.Errorf("%d replicas %v after the time in %q", replicas, late, report.Next.Text)
	}
}

// testExplainHolds has the causes that last, and asks new pods about them afterwards.
func testExplainHolds(t *testing.T) {
	w := newWorkload(t, ownPair(t), 8)
	w.Queue("jobs", 43)
	o := stabilised(w.dashpot("jobs", map[string]string{"behavior": jumpUp + "\nscaleDown: {stabilizationWindowSeconds: 0}"}))
	o.max = 10
	w.apply(o)
	past := map[explain.Cause]time.Time{}
	note := func(cause explain.Cause, replicas int32) {
		w.awaitCause(cause, replicas)
		past[cause] = time.Now()
		time.Sleep(2 * time.Second) // times are in whole seconds
	}
	note(explain.CauseTolerance, 8)
	w.Queue("jobs", 500)
	note(explain.CauseMaximum, 10)
	w.Do("SET", "jobs", "not a list")
	note(explain.CauseSourceError, 10)
	w.Queue("jobs", 15)
	w.awaitCause(explain.CauseMetric, 3)

	w.pair.killBoth(t)
	for cause, at := range past {
		for pod := range w.pair.Count() {
			if report, err := w.report(pod, at); err != nil || report.Cause != cause {
				t.Errorf("new pod %d at %v: got %s (%s), %v; want %s", pod, at, report.Cause, report.Headline, err, cause)
			}
		}
	}
}

// testExplainScaleDown has the causes that end at a known time.
func testExplainScaleDown(t *testing.T) {
	w := newWorkload(t, env.pair, 5)
	w.Queue("jobs", 25)
	w.apply(stabilised(w.dashpot("jobs", map[string]string{
		"cooldownPeriod": "90",
		"behavior":       "scaleDown: {stabilizationWindowSeconds: 30, policies: [{type: Pods, value: 2, periodSeconds: 30}]}",
	})))
	w.awaitCause(explain.CauseMetric, 5)
	w.Queue("jobs", 0)
	w.awaitPredicted(w.awaitCause(explain.CauseWindow, 5), 3)
	w.awaitPredicted(w.awaitCause(explain.CausePolicy, 3), 1)
	w.awaitPredicted(w.awaitCause(explain.CauseCooldown, 1), 0)
	w.awaitCause(explain.CauseNoActivity, 0)
}

// testExplainOutside has causes outside Dashpot.
func testExplainOutside(t *testing.T) {
	w := newWorkload(t, env.pair, 6)
	w.Queue("jobs", 30)
	o := editable(w.dashpot("jobs", nil), w.keda("mail"))
	o.behavior = "behavior: {scaleDown: {stabilizationWindowSeconds: 30}}"
	w.apply(o)
	w.awaitCause(explain.CauseMetric, 6)
	w.awaitRecommendation(6)
	w.Queue("jobs", 10)
	w.awaitPredicted(w.awaitCause(explain.CauseHPAWindow, 6), 2)
	w.Queue("mail", 20)
	w.awaitCause(explain.CauseOtherTrigger, 4)
	w.pauseAt(3)
	w.awaitCause(explain.CausePause, 3)
}
