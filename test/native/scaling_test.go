//go:build e2e

package native_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/test/e2e/cluster"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

const (
	// gliding is how many seconds without work take a workload to zero. It comes down
	// to one pod before that if the HPA looks every 2 s.
	gliding = 60
	// ratePeriod is that of the policy by which it comes down.
	ratePeriod = 15 * time.Second
)

// testGlide takes a workload from 0 to exactly 8 by 37 jobs at 5 per replica, back to
// 0 by a policy and a cooldown, and up again.
func testGlide(t *testing.T) {
	w := newWorkload(t, 1)
	r := w.glide(func() {})
	down := r.History()
	w.checkCooldown(down)
	w.Queue(jobs, 37)
	w.Await(8, time.Minute)
	w.Expect(r, append(down.Replicas(), 8)...)
}

// testGlideDisturbed takes the same way while both adapters are killed and started
// again, their Redis is restarted without its data and stopped for a while, and so is
// the queue's.
func testGlideDisturbed(t *testing.T) {
	w := newWorkload(t, 1)
	w.glide(func() {
		killBoth(t)
		time.Sleep(2 * hpaSync) // long enough to be asked, and so to remember
		env.state.Restart()
		time.Sleep(hpaSync)
		for _, server := range []*redistest.Server{env.state, w.Redis} {
			server.Suspend()
			time.Sleep(5 * time.Second)
			server.Resume()
		}
	})
}

// glide goes from 0 to 8 and back to 0, and is disturbed half way down. It returns
// the recorded counts.
func (w *workload) glide(disturb func()) *cluster.Recorder {
	w.T.Helper()
	pods, down := 2, []int32{6, 4, 2, 1, 0}
	if hpaSync > 2*time.Second { // each step may take two syncs: fewer and larger ones
		pods, down = 4, []int32{4, 1, 0}
	}
	policy := fmt.Sprintf(`scaleDown: {tolerance: "0", stabilizationWindowSeconds: 5, policies: [{type: Pods, value: %d, periodSeconds: %g}]}`, pods, ratePeriod.Seconds())
	w.apply(metric{name: jobs, cooldown: 5, up: jumpUp, down: policy})
	w.scale(transparent())
	w.Await(0, 2*time.Minute)
	w.apply(metric{name: jobs, cooldown: gliding, up: jumpUp, down: policy})

	r := w.Record()
	w.Queue(jobs, 37)
	w.Await(8, time.Minute)
	// As in every HPA, pods that were added within a policy's period may go at once.
	w.Steady(r, max(3*hpaSync, ratePeriod+time.Second), 0, 8)

	empty := time.Now()
	w.Queue(jobs, 0)
	w.Await(4, 3*time.Minute)
	disturb()
	w.Await(0, 5*time.Minute)
	h := w.Expect(r, append([]int32{0, 8}, down...)...)
	if w.T.Failed() {
		w.T.FailNow()
	}
	scenario.CheckRate(w.T, h[2:len(h)-1], empty, ratePeriod, hpaSync)
	return r
}

// checkCooldown checks that the cooldown began while 8 replicas ran and ended before zero.
func (w *workload) checkCooldown(h cluster.History) {
	w.T.Helper()
	var last scaling.Explanation
	for _, d := range w.decisions(jobs) {
		if d.At.After(last.At) {
			last = d
		}
	}
	if last.Cooldown == nil {
		w.T.Fatalf("no cooldown in the decision at zero\n%s", w.Explain())
	}
	from := last.Cooldown.LastActive
	if from.Before(h[1].At) || from.After(h[2].At) {
		w.T.Errorf("the cooldown counts from %v, want between %v and %v", from, h[1].At, h[2].At)
	}
	if idle := h[len(h)-1].At.Sub(from); idle < gliding*time.Second {
		w.T.Errorf("0 replicas after %v, want the cooldown of %ds first", idle, gliding)
	}
}

// killBoth kills both adapters at once and starts them again a second later.
func killBoth(t *testing.T) {
	t.Helper()
	for i := range env.adapters.Count() {
		env.adapters.Kill(i)
	}
	time.Sleep(time.Second)
	for i := range env.adapters.Count() {
		if err := env.adapters.Restart(t.Context(), i); err != nil {
			t.Fatal(err)
		}
	}
}

// decisionsOf asks adapter i for its last decisions: all, or those below a path.
func decisionsOf(t *testing.T, i int, path string) []scaling.Explanation {
	t.Helper()
	answer, err := scenario.Get(t.Context(), fmt.Sprintf("http://%s/v1/policies%s", env.adapters.HTTPAddr(i), path))
	if err != nil {
		return nil // it was never asked about this one
	}
	var list struct {
		Policies []scaling.Explanation `json:"policies"`
	}
	if err := json.Unmarshal([]byte(answer), &list); err != nil {
		t.Fatalf("%v in %s", err, answer)
	}
	return list.Policies
}
