//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"
)

// testPassThroughAsKEDA gives KEDA's redis trigger and Dashpot's the same queue lengths.
// The two HPAs sync at different moments, so only the settled counts are comparable.
func testPassThroughAsKEDA(t *testing.T) {
	ours, theirs := newWorkload(t, env.pair, 0), newWorkload(t, env.pair, 0)
	window := 30 * time.Second
	if hpaSync >= 15*time.Second {
		window = 5 * time.Minute
	}
	o := object{max: 30, polling: 5, cooldown: 300, behavior: fmt.Sprintf("behavior: {scaleDown: {stabilizationWindowSeconds: %.0f}}", window.Seconds())}
	o.triggers = []trigger{ours.dashpot("jobs", nil)}
	ours.apply(o)
	o.triggers = []trigger{theirs.keda("jobs")}
	theirs.apply(o)
	for _, step := range []struct {
		jobs int
		want int32
	}{{37, 8}, {100, 20}, {104, 20}, {33, 7}} { // 104 is within the HPA's tolerance
		ours.Queue("jobs", step.jobs)
		theirs.Queue("jobs", step.jobs)
		settleAt(step.want, window, theirs, ours)
	}
}

// settleAt waits until all workloads have n replicas, and checks that they keep them.
func settleAt(n int32, limit time.Duration, workloads ...*workload) {
	for _, w := range workloads {
		w.Await(n, limit)
	}
	for _, w := range workloads {
		w.Steady(w.Record(), 2*hpaSync, n)
	}
}
