//go:build e2e && bench

package e2e

import (
	"slices"
	"testing"
	"time"
)

// TestActivationLatency compares the time from RPUSH to spec.replicas: 1 for external-push,
// without an activation request, and for KEDA's own trigger polled every second.
func TestActivationLatency(t *testing.T) {
	const rounds = 9
	pushed, polled := newWorkload(t, env.pair, 0), newWorkload(t, env.pair, 0)
	metadata := map[string]string{"cooldownPeriod": "1", "behavior": jumpUp + "\nscaleDown: {stabilizationWindowSeconds: 0}"}
	for w, tr := range map[*workload]trigger{pushed: pushed.dashpot("jobs", metadata), polled: polled.keda("jobs")} {
		w.apply(object{max: 20, polling: 1, cooldown: 1, behavior: transparent, triggers: []trigger{tr}})
	}
	took := map[*workload][]time.Duration{}
	for round := range rounds {
		time.Sleep(7 * time.Second)                          // until the scaler has noticed that the trigger is inactive
		phase := time.Duration(round) * time.Second / rounds // covers KEDA's polling interval evenly
		for _, w := range []*workload{pushed, polled} {
			time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second + phase)))
			start := time.Now()
			w.Queue("jobs", 1)
			took[w] = append(took[w], w.Await(1, time.Minute).Sub(start).Round(100*time.Microsecond))
			w.Queue("jobs", 0)
		}
		pushed.Await(0, time.Minute)
		polled.Await(0, time.Minute)
	}
	median := func(name string, w *workload) float64 {
		slices.Sort(took[w])
		t.Logf("%s: median %v of %v", name, took[w][rounds/2], took[w])
		return took[w][rounds/2].Seconds()
	}
	t.Logf("ratio of the medians: %.1f", median("KEDA, pollingInterval 1", polled)/median("external-push", pushed))
}
