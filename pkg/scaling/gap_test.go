package scaling

import (
	"testing"
	"testing/synctest"
	"time"
)

// The queue is empty before and after a gap. Only a pause in polling counts as idle time.
func TestUnservedRequestsDoNotCountAsIdleTime(t *testing.T) {
	const sync = 15 * time.Second
	wrong := request("a")
	wrong.Policy.Invalid = ErrBadPolicy
	for _, test := range []struct {
		name      string
		meanwhile func(t *testing.T, r *rig)
		// How long 20 replicas, and a last one, are kept from then on.
		count, awake time.Duration
	}{
		{"nobody asks", func(*testing.T, *rig) { time.Sleep(5 * time.Minute) }, 0, 0},
		{"the replica is dead for no longer than an HPA may pause", func(_ *testing.T, r *rig) {
			time.Sleep(GapLimit)
			r.Evaluator = r.replica()
		}, 0, 0},
		{"the replica is dead for longer", func(_ *testing.T, r *rig) {
			time.Sleep(GapLimit + 1)
			r.Evaluator = r.replica()
		}, time.Minute, 45 * time.Second},
		{"the policy is wrong", func(t *testing.T, r *rig) {
			t.Helper()
			for range 20 {
				r.askAfter(t, sync, r.Evaluator, wrong, 100)
			}
		}, time.Minute, 45 * time.Second},
		{"one read fails, and then the policy is wrong: the time counts once", func(t *testing.T, r *rig) {
			t.Helper()
			r.source.fail("a")
			r.askAfter(t, sync, r.Evaluator, request("a"), 0)
			r.askAfter(t, 5*time.Minute, r.Evaluator, wrong, 0)
			clear(r.source.fails)
		}, time.Minute, 45 * time.Second},
		{"the cluster does not show the object", func(t *testing.T, r *rig) {
			t.Helper()
			seen := r.observer.obs
			r.observer.obs, r.observer.err = Observation{}, ErrUnobserved
			r.askAfter(t, 5*time.Minute, r.Evaluator, request("a"), 100)
			r.observer.obs, r.observer.err = seen, nil
		}, time.Minute, 45 * time.Second},
		{"the source fails, and then the replica is dead", func(t *testing.T, r *rig) {
			t.Helper()
			r.source.fail("a")
			for range 20 {
				r.askAfter(t, sync, r.Evaluator, request("a"), 100)
			}
			time.Sleep(70 * time.Second)
			r.source = newFakeSource()
			r.Evaluator = r.replica()
		}, time.Minute, 45 * time.Second},
	} {
		for running, want := range map[int32]time.Duration{20: test.count, 1: test.awake} {
			synctest.Test(t, func(t *testing.T) {
				r, req := newRig(running), request("a")
				for range 8 {
					r.askAfter(t, sync, r.Evaluator, req, float64(5*running))
				}
				r.askAfter(t, sync, r.Evaluator, req, 0)
				test.meanwhile(t, r)
				var kept time.Duration
				for d := r.askAfter(t, 0, r.Evaluator, req, 0); d.Active && d.Replicas == running && kept < time.Hour; kept += sync {
					d = r.askAfter(t, sync, r.Evaluator, req, 0)
				}
				if kept != want {
					t.Errorf("%s: %d kept for %v, want %v", test.name, running, kept, want)
				}
			})
		}
	}
}

// Three intervals are longer than the window, but too short for failed reads to restart it.
func TestShortRefusalRestartsWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req, wrong := newRig(20), request("a"), request("a")
		req.Policy.Interval, wrong.Policy.Invalid = 30*time.Second, ErrBadPolicy
		r.askAfter(t, 0, r.Evaluator, req, 100)
		r.askAfter(t, 30*time.Second, r.Evaluator, req, 0)
		r.askAfter(t, 45*time.Second, r.Evaluator, wrong, 100)
		wantReplicas(t, r.askAfter(t, 45*time.Second, r.Evaluator, req, 0), 20)
	})
}
