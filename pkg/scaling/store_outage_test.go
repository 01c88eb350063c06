package scaling

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// asked is one request: there is work for so many replicas, and the HPA does what it is told.
type asked struct {
	replica    int // 0 or 1
	away       bool
	work, want int32
}

func TestRateLimitCountsScalingMissedInOutage(t *testing.T) {
	for name, c := range map[string]struct {
		pods     int32
		requests []asked
	}{
		// 20 ran within the minute, so 16 is the least
		"one replica was away": {4, []asked{
			{0, false, 20, 20}, {1, false, 10, 16}, {0, true, 25, 25}, {0, true, 25, 25},
			{1, false, 25, 25}, {1, false, 10, 16}, {1, false, 10, 16}, {0, false, 10, 16},
		}},
		// and here 10
		"Redis was away": {10, []asked{
			{0, false, 20, 20}, {1, false, 20, 20}, {0, false, 10, 10}, {1, true, 14, 14}, {1, true, 14, 14}, {1, false, 1, 10},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, req := newRig(20), request("a")
				b := req.Policy.Behavior
				b.ScaleDown.Window, b.ScaleDown.Tolerance, b.ScaleUp.Tolerance = 0, 0, 0
				b.ScaleDown.Policies = []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: c.pods, Period: time.Minute}}
				replicas := []*Evaluator{r.Evaluator, r.replica()}
				for _, a := range c.requests {
					r.source.set("a", 5*float64(a.work), false)
					r.store.set(func() {
						if r.store.err = nil; a.away {
							r.store.err = errors.New("away")
						}
					})
					d := replicas[a.replica].Evaluate(t.Context(), req)
					wantReplicas(t, d, a.want)
					r.observer.replicas(d.Replicas)
					time.Sleep(5 * time.Second)
				}
			})
		})
	}
}

func TestScaleUpDuringOutageIsHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, other := settled(t)
		req := request("a")
		req.Policy.Behavior.ScaleDown.Window, req.Policy.Cooldown = 30*time.Second, 30*time.Second
		r.store.set(func() { r.store.err = errors.New("away") })
		r.source.set("a", 100, false)
		wantReplicas(t, other.Evaluate(t.Context(), req), 20)
		r.observer.replicas(20)
		wantReplicas(t, r.Evaluate(t.Context(), req), 20)
		time.Sleep(35 * time.Second)
		wantReplicas(t, other.Evaluate(t.Context(), req), 20)
		r.store.set(func() { r.store.err = nil })
		r.source.set("a", 0, false)
		time.Sleep(5 * time.Second)
		wantReplicas(t, r.Evaluate(t.Context(), req), 20)
	})
}

func TestZeroDuringOutageIsAttributedToHPA(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(1), request("a")
		req.Policy.Cooldown, req.Policy.Behavior.ScaleDown.Window = 0, 0
		r.observer.obs.Native = true
		other := r.replica()
		for _, jobs := range []float64{5, 0} {
			r.source.set("a", jobs, false)
			other.Evaluate(t.Context(), req)
			time.Sleep(5 * time.Second)
			wantReplicas(t, r.Evaluate(t.Context(), req), int32(jobs/5))
		}
		r.store.set(func() { r.store.err = errors.New("away") })
		r.observer.replicas(0)
		r.observer.obs.HPA.Disabled = true
		other.Evaluate(t.Context(), req)
		r.store.set(func() { r.store.err = nil })
		for _, e := range []*Evaluator{other, r.Evaluator, other} {
			time.Sleep(5 * time.Second)
			if d := e.Evaluate(t.Context(), req); d.Stranded != LostCondition {
				t.Errorf("stranded: %v, want %v", d.Stranded, LostCondition)
			}
		}
	})
}

func TestReadOnlyStoreIsTreatedAsOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(6)
		r.source.set("a", 30, false)
		r.Evaluate(t.Context(), request("a"))
		r.store.set(func() { r.store.readOnly = true })
		r.source.set("a", 0, false)
		for range 60 {
			time.Sleep(2 * time.Second)
			wantReplicas(t, r.Evaluate(t.Context(), request("a")), 6)
		}
		if d := r.Evaluate(t.Context(), request("a")); !d.Degraded {
			t.Errorf("not degraded: %+v", d)
		}
		r.source.set("a", 100, false)
		time.Sleep(6 * time.Second)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
		if n := r.source.count("a"); n < 20 || n > 30 {
			t.Errorf("%d reads in 126 s at an interval of 5 s", n)
		}
	})
}

// podsQuery is read anew once another count runs.
type podsQuery struct{ fakeQuery }

func (q podsQuery) In(Scope) Query { return q }

// Prometheus hangs and falls back to 2. The resource trigger's value is outdated, but has not
// failed, so the count is held.
func TestFallbackAppliesOnlyToFailedTrigger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(20), request("s")
		req.Policy.Behavior.ScaleDown.Window, req.Policy.Interval = 0, 15*time.Second
		req.Policy.Fallback = &Fallback{After: 90 * time.Second, Replicas: 2, Static: true}
		req.Policy.Triggers = []Trigger{
			{Type: "cpu", Target: 1000, Counts: true, Activation: math.MaxFloat64, Query: podsQuery{fakeQuery{"s", "cpu"}}},
			{Type: "prometheus", Target: 1000, Query: fakeQuery{"p", "rate"}},
		}
		r.source.set("p", 5, false)
		for i := range 200 { // 10 pods more every five minutes
			if i == 20 {
				r.source.set("p", 0, true)
			}
			r.source.set("s", float64(20+i/20*10), false)
			d := r.Evaluate(t.Context(), req)
			if d.Err == nil && d.Replicas < r.observer.obs.Spec {
				t.Fatalf("%d -> %d: %s", r.observer.obs.Spec, d.Replicas, d.Why())
			}
			follow(r, d)
			time.Sleep(15 * time.Second)
		}
		if r.observer.obs.Spec < 100 {
			t.Errorf("only %d run", r.observer.obs.Spec)
		}
	})
}

// One pod serves the bursts and the other the pauses, while the store rejects writes.
func TestActivitySeenByOnePodInOutageHoldsWindow(t *testing.T) {
	for _, readOnly := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(20)
			other := r.replica()
			ask := func(e *Evaluator, work float64) Decision {
				time.Sleep(15 * time.Second)
				r.source.set("a", work, false)
				return e.Evaluate(t.Context(), request("a"))
			}
			wantReplicas(t, ask(r.Evaluator, 100), 20)
			wantReplicas(t, ask(other, 100), 20)
			r.store.set(func() {
				if r.store.readOnly = readOnly; !readOnly {
					r.store.err = errors.New("away")
				}
			})
			for range 8 { // 4 minutes
				wantReplicas(t, ask(r.Evaluator, 0), 20)
				wantReplicas(t, ask(other, 100), 20)
			}
			r.store.set(func() { r.store.readOnly, r.store.err = false, nil })
			if d := ask(r.Evaluator, 0); d.Replicas != 20 || !d.Active {
				t.Errorf("read only %v: 15 s after work for 20: %d, active %v: %s", readOnly, d.Replicas, d.Active, d.Why())
			}
			r.observer.replicas(1)
			if d := ask(r.Evaluator, 0); !d.Active {
				t.Errorf("read only %v: asleep 30 s after work for 20: %s", readOnly, d.Why())
			}
		})
	}
}

func TestSingleStoreTimeoutDoesNotRestartWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(20)
		r.source.set("a", 5, false)
		ask := func() Decision { return r.Evaluate(t.Context(), request("a")) }
		for range 5 {
			lateOnce(r, func() { ask() })
			for range 3 {
				time.Sleep(15 * time.Second)
				ask()
			}
			time.Sleep(15 * time.Second)
		}
		wantReplicas(t, ask(), 1)
	})
}

// lateOnce has the store give one replica no answer in time, and then goes on.
func lateOnce(r *rig, ask func()) {
	r.store.set(func() { r.store.err = errors.New("late") })
	ask()
	r.store.set(func() { r.store.err = nil })
}

func TestStoreTimeoutAtActivationKeepsCooldown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(0), request("a")
		other := r.replica()
		for _, e := range []*Evaluator{r.Evaluator, other} {
			e.Evaluate(t.Context(), req)
			time.Sleep(15 * time.Second)
		}
		r.source.set("a", 5, false)
		lateOnce(r, func() { wantReplicas(t, r.Evaluate(t.Context(), req), 1) })
		r.observer.replicas(1)
		r.source.set("a", 0, false)
		time.Sleep(15 * time.Second)
		if d := other.Evaluate(t.Context(), req); !d.Active {
			t.Errorf("asleep 15 s after work: %s", d.Why())
		}
	})
}

func TestStoreTimeoutBeforeZeroDoesNotReactivate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(1), request("a")
		other := r.replica()
		r.source.set("a", 5, false)
		r.Evaluate(t.Context(), req)
		time.Sleep(5 * time.Second)
		r.source.set("a", 0, false)
		other.Evaluate(t.Context(), req)
		time.Sleep(50 * time.Second)
		lateOnce(r, func() { wantReplicas(t, r.Evaluate(t.Context(), req), 1) })
		for d := (Decision{Active: true}); d.Active; d = other.Evaluate(t.Context(), req) {
			time.Sleep(5 * time.Second)
		}
		r.observer.replicas(0)
		time.Sleep(5 * time.Second)
		if d := r.Evaluate(t.Context(), req); d.Active || d.Err != nil {
			t.Errorf("woken without work, error %v: %s", d.Err, d.Why())
		}
	})
}

func TestStoreErrorIsInTheCondition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		for _, readOnly := range []bool{true, false} {
			r.store.set(func() { r.store.readOnly = readOnly })
			conditions := fmt.Sprint(Explain(r.Evaluate(t.Context(), request("a"))).Conditions)
			if strings.Contains(conditions, "read only") != readOnly {
				t.Errorf("read-only %v: %s", readOnly, conditions)
			}
		}
	})
}
