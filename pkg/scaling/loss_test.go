package scaling

import (
	"context"
	"errors"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

func TestLossIsHandledByRequestThatStores(t *testing.T) {
	for name, meanwhile := range map[string]func(t *testing.T, r *rig){
		"one asks": func(*testing.T, *rig) {},
		"another asks at that moment": func(t *testing.T, r *rig) {
			t.Helper()
			r.store.before = func() { r.Answer(t.Context(), request("a")) }
		},
		"who noticed is gone": func(t *testing.T, r *rig) {
			t.Helper()
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			r.Answer(ctx, request("a"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(6)
				other := r.replica()
				for _, step := range []struct {
					by   *Evaluator
					jobs float64
				}{{r.Evaluator, 30}, {other, 100}} {
					time.Sleep(time.Minute)
					r.source.set("a", step.jobs, false)
					r.observer.replicas(step.by.Evaluate(t.Context(), request("a")).Replicas)
				}
				r.source.set("a", 30, false)
				r.store.set(func() { r.store.data = map[Key]Loaded{} })
				meanwhile(t, r)
				for range 3 {
					wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
					time.Sleep(15 * time.Second)
				}
				time.Sleep(30 * time.Second)
				wantReplicas(t, r.Evaluate(t.Context(), request("a")), 6)
			})
		})
	}
}

// The limit is one pod per 10 minutes, in both directions.
func TestRateLimitsSurviveOutageAndLoss(t *testing.T) {
	req := request("a")
	req.Policy.Cooldown = time.Hour
	slowly := []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: 1, Period: 10 * time.Minute}}
	req.Policy.Behavior.ScaleUp.Policies, req.Policy.Behavior.ScaleDown.Policies = slowly, slowly
	req.Policy.Behavior.ScaleDown.Window = 15 * time.Second
	for name, c := range map[string]struct {
		jobs  float64
		wants []int32 // after the first step and the second
	}{"up": {500, []int32{11, 12}}, "down": {5, []int32{9, 8}}} {
		for fault, interrupt := range map[string]func(r *rig, step func()){
			"nothing": func(_ *rig, step func()) { step() },
			"an outage": func(r *rig, step func()) {
				r.store.set(func() { r.store.err = errors.New("away") })
				step()
				r.store.set(func() { r.store.err = nil })
			},
			"a failover": func(r *rig, step func()) {
				before := maps.Clone(r.store.data)
				step()
				r.store.set(func() { r.store.data = before })
			},
		} {
			t.Run(name+" with "+fault, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					r := newRig(10)
					follow := func(lasts time.Duration) {
						for end := time.Now().Add(lasts); time.Now().Before(end); time.Sleep(15 * time.Second) {
							r.observer.replicas(r.Evaluate(t.Context(), req).Replicas)
						}
					}
					r.source.set("a", 50, false)
					follow(time.Minute)
					r.source.set("a", c.jobs, false)
					follow(5 * time.Minute)
					if n := r.observer.obs.Spec; n != c.wants[0] {
						t.Fatalf("%d replicas after the first step, want %d", n, c.wants[0])
					}
					// The second step falls into the interruption, unless nothing shrinks during it.
					interrupt(r, func() { follow(6 * time.Minute) })
					follow(3 * time.Minute)
					if n := r.observer.obs.Spec; n != c.wants[1] {
						t.Errorf("%d replicas, want %d", n, c.wants[1])
					}
				})
			})
		}
	}
}

// The limit is two pods per minute.
func TestScaleEventsOfDifferentPodsAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(20)
		req := request("a")
		req.Policy.Cooldown = time.Hour
		req.Policy.Behavior.ScaleDown.Window = 15 * time.Second
		req.Policy.Behavior.ScaleDown.Policies = []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: 2, Period: time.Minute}}
		// until asks until it is there, and has been seen there.
		until := func(by *Evaluator, want int32) {
			t.Helper()
			for range 20 {
				there := r.observer.obs.Spec == want
				r.observer.replicas(by.Evaluate(t.Context(), req).Replicas)
				if there {
					return
				}
				time.Sleep(10 * time.Second)
			}
			t.Fatalf("%d replicas, want %d", r.observer.obs.Spec, want)
		}
		r.source.set("a", 5, false)
		until(r.Evaluator, 18)
		until(r.Evaluator, 16)
		r.store.set(func() { r.store.data = map[Key]Loaded{} })
		until(r.replica(), 14)
		for range 4 {
			wantReplicas(t, r.Evaluate(t.Context(), req), 14)
			time.Sleep(10 * time.Second)
		}
	})
}

// The limit is four pods per 10 minutes.
func TestScaleEventAtOutageCountsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		jobs   float64
		before int     // how often it is asked after they have come and before the outage
		wants  []int32 // during the outage, and after it
		shadow bool
	}{
		"down":           {40, 3, []int32{8, 6}, false},
		"up":             {60, 1, []int32{12, 14}, false},
		"up in a shadow": {60, 0, []int32{12, 14}, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(10)
				req := request("a")
				req.Policy.Cooldown, req.Policy.Shadow = time.Hour, c.shadow
				slowly := []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: 4, Period: 10 * time.Minute}}
				req.Policy.Behavior.ScaleUp.Policies, req.Policy.Behavior.ScaleDown.Policies = slowly, slowly
				req.Policy.Behavior.ScaleDown.Window = 15 * time.Second
				ask := func(jobs float64, times int) (replicas int32) {
					r.source.set("a", jobs, false)
					for range times {
						replicas = r.Evaluate(t.Context(), req).Replicas
						time.Sleep(10 * time.Second)
					}
					return replicas
				}
				ask(50, 1)
				ask(c.jobs, c.before)
				r.store.set(func() { r.store.err = errors.New("away") })
				if !c.shadow {
					r.observer.replicas(c.wants[0])
				}
				if n := ask(c.jobs, 1); n != c.wants[0] {
					t.Fatalf("%d replicas while Redis is away, want %d", n, c.wants[0])
				}
				r.store.set(func() { r.store.err = nil })
				if n := ask(50+5*(c.jobs-50), 6); n != c.wants[1] {
					t.Errorf("%d replicas, want %d", n, c.wants[1])
				}
			})
		})
	}
}

// The workload reached 20 just over a minute ago, so 4 pods per minute allows 16.
func TestOldSnapshotDoesNotChangeRateLimit(t *testing.T) {
	for name, dumped := range map[string]float64{"no dump": -1, "of the middle": 100, "of before": 30} { // at so much work
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(6), request("a")
			b := req.Policy.Behavior
			b.ScaleDown.Window, b.ScaleDown.Tolerance, b.ScaleUp.Tolerance = 0, 0, 0
			b.ScaleDown.Policies = []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: 4, Period: time.Minute}}
			var dump map[Key]Loaded
			ask := func(work float64, after time.Duration) Decision {
				d := r.askAfter(t, after, r.Evaluator, req, work)
				if work == dumped && dump == nil {
					dump = maps.Clone(r.store.data)
				}
				return d
			}
			for range 12 {
				ask(30, 15*time.Second)
			}
			wantReplicas(t, ask(100, 15*time.Second), 20)
			r.observer.replicas(20)
			for range 4 {
				wantReplicas(t, ask(100, 15*time.Second), 20)
			}
			if dump != nil {
				r.store.set(func() { r.store.data = dump })
			}
			if d := ask(0, 5*time.Second); d.Replicas != 16 {
				t.Errorf("%s: %d, want 16: %s", name, d.Replicas, d.Why())
			}
		})
	}
}
