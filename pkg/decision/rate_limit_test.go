package decision

import (
	"errors"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// perPod is a workload of one job per replica, under one policy each way, without a window.
func perPod(up, down algorithm.RatePolicy) Input {
	b := algorithm.DefaultBehavior()
	b.ScaleUp.Policies, b.ScaleDown.Policies = []algorithm.RatePolicy{up}, []algorithm.RatePolicy{down}
	b.ScaleDown.Window = 0
	return Input{
		Policy: &Policy{
			Metric: "m", Target: 1000, Behavior: &b, Cooldown: time.Hour, Interval: 5 * time.Second,
			Triggers: []Trigger{{Type: "fake", Target: 1000, Query: fakeQuery{"s", "jobs"}}},
		},
		Observation: Observation{Target: "apps/Deployment/worker", Bounds: algorithm.Bounds{Min: 1, Max: 100}, Revision: 1},
		Now:         epoch,
	}
}

func advanceBy(in *Input, r Result, by time.Duration) {
	in.Record, in.Elapsed, in.Now = r.Record, by, in.Now.Add(by)
}

func TestShadowEventsDoNotLimitRealScaling(t *testing.T) {
	rate := algorithm.RatePolicy{Type: algorithm.PodsPolicy, Value: 8, Period: 10 * time.Minute}
	in := perPod(rate, rate)
	shadow := *in.Policy
	shadow.Shadow = true
	live := in.Policy
	in.Policy = &shadow
	in.Observation.Spec, in.Observation.Status = 2, 2
	for range 6 {
		in.Outcomes = []Outcome{{Value: 10}}
		advanceBy(&in, Step(in), 5*time.Second)
	}
	in.Policy = live
	in.Observation.Spec, in.Observation.Status = 3, 3
	in.Outcomes = []Outcome{{Value: 10}}
	if d := Step(in).Decision; d.Replicas != 10 {
		t.Errorf("live at 3 with work for 10 and 8 more allowed in 10 minutes: %d: %s", d.Replicas, d.Why())
	}
}

// Pod A loses the store while B scales from 10 to 5. Both then see 6. When A reconnects, the
// limit of 5 pods per 10 minutes still applies.
func TestUnionKeepsRateLimit(t *testing.T) {
	in := perPod(algorithm.RatePolicy{Type: algorithm.PodsPolicy, Value: 100, Period: time.Second}, algorithm.RatePolicy{Type: algorithm.PodsPolicy, Value: 5, Period: 10 * time.Minute})
	in.Observation.Spec, in.Observation.Status = 10, 10
	in.Outcomes = []Outcome{{Value: 10}}
	advanceBy(&in, Step(in), 5*time.Second)
	a, b := in, in
	a.Degraded = true
	both := func(jobs float64) {
		a.Observation.Spec, a.Observation.Status = b.Observation.Spec, b.Observation.Status
		b.Outcomes, a.Outcomes = []Outcome{{Value: jobs}}, []Outcome{{Value: jobs}}
		rb := Step(b)
		advanceBy(&b, rb, 5*time.Second)
		advanceBy(&a, Step(a), 5*time.Second)
		b.Observation.Spec, b.Observation.Status = rb.Decision.Replicas, rb.Decision.Replicas
	}
	for range 3 {
		both(5)
	}
	// A is asked 1 s after B from here on
	a.Elapsed, a.Now = a.Elapsed+time.Second, a.Now.Add(time.Second)
	for range 3 {
		both(6)
	}
	b.Elapsed += time.Second
	store, mine := b.Record, a.Record
	store.Clock, mine.Clock = store.Clock+b.Elapsed, mine.Clock+a.Elapsed
	b.Outcomes = []Outcome{{Value: 1}}
	t.Logf("B's events %v, A's %v", store.Events, mine.Events)
	b.Record, b.Elapsed = store, 0
	alone := Step(b).Decision
	b.Record = store.Union(mine)
	united := Step(b).Decision
	if united.Replicas < alone.Replicas {
		t.Errorf("B alone %d (%s), after A is back %d (%s)", alone.Replicas, alone.Why(), united.Replicas, united.Why())
	}
}

func TestHoldKeepsCountAtLargeTarget(t *testing.T) {
	in := perPod(algorithm.RatePolicy{Type: algorithm.PodsPolicy, Value: 8, Period: time.Minute}, algorithm.RatePolicy{Type: algorithm.PodsPolicy, Value: 8, Period: time.Minute})
	in.Policy.Target, in.Policy.Triggers[0].Target = 1e13, 1e13
	in.Observation.Bounds.Max = 300
	in.Observation.HPA = HPA{Name: "worker", Target: 1e13, Tolerance: algorithm.Tolerance{Down: .1, Up: .1}}
	in.Observation.Spec, in.Observation.Status = 150, 150
	in.Outcomes = []Outcome{{Err: errors.New("timeout")}}
	d := Step(in).Decision
	if n, _ := algorithm.AverageValue(d.Value, 1e13, 150, in.Observation.HPA.Tolerance); n != 150 {
		t.Errorf("held at %d, but the HPA makes %d of it", d.Replicas, n)
	}
}
