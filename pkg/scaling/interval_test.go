package scaling

import (
	"testing"
	"testing/synctest"
	"time"
)

// As in the HPA, they start at the last high recommendation, not at the read behind it.
func TestLongIntervalKeepsWindowAndCooldown(t *testing.T) {
	for _, interval := range []time.Duration{5 * time.Second, time.Minute, 5 * time.Minute} {
		t.Run(interval.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, req := newRig(10), request("a")
				window := max(time.Minute, interval)
				req.Policy.Interval, req.Policy.Behavior.ScaleDown.Window, req.Policy.Cooldown = interval, window, window
				r.source.set("a", 50, false)
				var d Decision
				var asked time.Time // when 10 were last asked for
				ask := func() {
					if d = r.Evaluate(t.Context(), req); d.Recommended == 10 {
						asked = time.Now()
					}
				}
				for range 100 {
					ask()
					wantReplicas(t, d, 10)
					time.Sleep(15 * time.Second)
				}
				r.source.set("a", 0, false)
				for ask(); d.Replicas == 10; ask() {
					time.Sleep(15 * time.Second)
				}
				// What was asked for counts again every 45 s, which is up to 30 s before the last time.
				if held := time.Since(asked); held < window-30*time.Second || held > window+15*time.Second {
					t.Errorf("%d replicas %v after 10 were last asked for, with a window of %v: %s", d.Replicas, held, window, d.Why())
				}
			})
		})
	}
}
