package scaling

import (
	"errors"
	"math"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

func TestAPIServerOutageHoldsServedCount(t *testing.T) {
	for _, test := range []struct {
		name        string
		from        int32
		storeIsLost bool
	}{
		{"woken from zero", 0, false},
		{"woken from zero, and the store is lost", 0, true},
		{"grown from 1", 1, false},
		{"grown from 1, and the store is lost", 1, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(test.from)
			ask := func() Decision { time.Sleep(5 * time.Second); return r.Evaluate(t.Context(), request("a")) }
			r.source.set("a", float64(5*test.from), false)
			ask()
			r.observer.lose()
			r.source.set("a", 100, false)
			wantReplicas(t, ask(), 20)
			if test.storeIsLost {
				r.store.set(func() { r.store.err = errors.New("connection refused") })
			}
			r.source.set("a", 0, false)
			if d := ask(); d.Replicas != 20 || !d.Active || !d.Stale {
				t.Errorf("%s: %d, active %v, stale %v; want 20, active: %s", test.name, d.Replicas, d.Active, d.Stale, d.Why())
			}
		})
	}
}

func TestUnobservedCountRespectsMaximumAndInactivity(t *testing.T) {
	reading := func(value float64) []Outcome { return []Outcome{{Value: value}} }
	ten := int32(10)
	for _, test := range []struct {
		name     string
		served   int32
		active   bool
		max      *int32
		outcomes []Outcome
		want     int32 // 0: inactive
	}{
		{"a dip", 20, true, nil, reading(5), 20},
		{"no work for the one that was woken", 1, true, nil, reading(0), 1},
		{"more work", 3, true, nil, reading(20), 4},
		{"a maximum was set", 20, true, &ten, reading(5), 10},
		{"the source fails", 20, true, nil, []Outcome{{Err: errors.New("timed out")}}, 20},
		{"asleep", 0, false, nil, reading(0), 0},
		{"allowed to sleep", 1, false, nil, reading(0), 0},
	} {
		req := request("a")
		req.Policy.Max = test.max
		result := Step(Input{
			Policy: req.Policy, Outcomes: test.outcomes, Elapsed: time.Second,
			Record:      Record{Seeded: true, Served: test.served, Highest: test.served, Active: test.active, Clock: time.Hour, SeenSince: time.Minute},
			Observation: Observation{Target: "apps/Deployment/worker", Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true, Stale: true},
		})
		if d := result.Decision; d.Replicas != test.want || d.Active != (test.want > 0) || d.Err != nil {
			t.Errorf("%s: %d, active %v, error %v; want %d: %s", test.name, d.Replicas, d.Active, d.Err, test.want, d.Why())
		}
	}
}

func TestPodWithoutAPIServerScalesDownOnlyWithPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(20)
		blind := r.replica()
		blind.observer = &fakeObserver{obs: r.observer.obs}
		blind.observer.(*fakeObserver).lose()
		r.source.set("a", 100, false)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
		r.source.set("a", 50, false)
		time.Sleep(3 * time.Minute) // the window of a minute is long over
		wantReplicas(t, blind.Evaluate(t.Context(), request("a")), 20)
		time.Sleep(time.Minute)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 10)
		wantReplicas(t, blind.Evaluate(t.Context(), request("a")), 10)
		conditions := Explain(blind.Evaluate(t.Context(), request("a"))).Conditions
		if !slices.ContainsFunc(conditions, func(c Condition) bool { return c.Reason == "APIServerUnreachable" }) {
			t.Errorf("nothing says that the API server is away: %v", conditions)
		}
	})
}

func TestAPIServerOutageHoldsCPUCount(t *testing.T) {
	for _, behavior := range []*algorithm.Behavior{nil, request("a").Policy.Behavior} {
		p := *request("a").Policy
		p.Behavior = behavior
		p.Triggers = []Trigger{{Type: "cpu", Target: 1000, Counts: true, Activation: math.MaxFloat64, Query: fakeQuery{"a", "cpu"}}}
		in := Input{Policy: &p, Elapsed: 15 * time.Second, Observation: Observation{
			Target: "apps/Deployment/worker", Spec: 5, Status: 5, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true, OtherWakes: true,
		}}
		step := func(o Outcome) Decision {
			in.Outcomes = []Outcome{o}
			result := Step(in)
			in.Record = result.Record
			return result.Decision
		}
		step(Outcome{Value: 5})
		wantReplicas(t, step(Outcome{Value: 20}), 20)
		in.Observation.Stale = true
		if behavior != nil {
			for _, seen := range []int32{5, 0} { // 0 before others woke it
				in.Observation.Spec, in.Observation.Status = seen, seen
				if d := step(Outcome{Value: 5}); d.Replicas != 20 || d.Active {
					t.Errorf("%d seen, and a dip: %d, active %v; want 20, which others keep awake: %s", seen, d.Replicas, d.Active, d.Why())
				}
			}
		}
		for range 4 {
			wantReplicas(t, step(Outcome{Err: errors.New("timed out")}), 20)
		}
	}
}

func TestAPIServerOutageIgnoresShadowCount(t *testing.T) {
	p := *request("a").Policy
	p.Shadow = true
	in := Input{Policy: &p, Elapsed: time.Minute, Observation: Observation{
		Target: "apps/Deployment/worker", Spec: 5, Status: 5, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true, Stale: true,
	}}
	var d Decision
	for _, o := range []Outcome{{Value: 125}, {Err: errors.New("timed out")}, {Err: errors.New("timed out")}} {
		in.Outcomes = []Outcome{o}
		result := Step(in)
		in.Record, d = result.Record, result.Decision
	}
	if d.Value != p.Target.Times(5) {
		t.Errorf("sent %v, want that of 5: %s", d.Value, d.Why())
	}
}

func TestUnobservedTargetEditDoesNotScaleDown(t *testing.T) {
	for _, test := range []struct {
		seen, policy algorithm.Milli
		native       bool
		want         algorithm.Milli
	}{
		{5_000, 10_000, false, 200_000},
		{10_000, 5_000, false, 200_000},
		{5_000, 10_000, true, 100_000},
	} {
		p := *request("a").Policy
		p.Target = test.policy
		d := Step(Input{
			Policy: &p, Outcomes: []Outcome{{Value: 100}}, Elapsed: time.Second,
			Record: Record{Seeded: true, Served: 20, Highest: 20, Lowest: 20, Replicas: 20, Active: true, Clock: time.Hour},
			Observation: Observation{
				Target: "apps/Deployment/worker", Spec: 20, Status: 20, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true,
				Stale: true, Native: test.native, HPA: HPA{Name: "worker", Target: test.seen},
			},
		}).Decision
		if d.Replicas != 20 || d.Value != test.want {
			t.Errorf("%v seen, %v in the policy, native %v: %d, sent %v; want 20, %v", test.seen, test.policy, test.native, d.Replicas, d.Value, test.want)
		}
	}
}

func TestIsolatedPodDoesNotReportInactive(t *testing.T) {
	for _, test := range []struct {
		name            string
		stale, degraded bool
		seen, served    int32
		value           float64
		fails           bool
		want            int32
	}{
		{"neither", true, true, 0, 0, 0, true, 0},
		{"neither, and there is work", true, true, 0, 0, 5, false, 1},
		{"neither, and one was seen", true, true, 1, 0, 0, false, 1},
		{"neither, and 5 were served", true, true, 0, 5, 0, false, 5},
		{"the API server", false, true, 0, 0, 0, false, 0},
		{"the store", true, false, 0, 0, 0, false, 0},
	} {
		d := Step(Input{
			Policy: request("a").Policy, Outcomes: []Outcome{{Value: test.value}}, Elapsed: time.Second, Degraded: test.degraded,
			Record: Record{Seeded: true, Clock: time.Hour, Replicas: test.seen, Served: test.served, Active: test.served > 0},
			Observation: Observation{
				Target: "apps/Deployment/worker", Spec: test.seen, Status: test.seen, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true, Stale: test.stale,
			},
		}).Decision
		if errors.Is(d.Err, ErrUnobserved) != test.fails || d.Held != nil || d.Replicas != test.want || d.Active != (test.want > 0) {
			t.Errorf("%s: %d, active %v, held for %v, error %v; want %d", test.name, d.Replicas, d.Active, d.Held, d.Err, test.want)
		}
	}
}

// The HPA scales from 5 to 25 unobserved. One value needs 5, and then the source fails.
func TestAPIServerOutageKeepsHPAWindowInPassThrough(t *testing.T) {
	for _, stale := range []bool{false, true} {
		policy := *request("a").Policy
		policy.Behavior = nil
		in := Input{Policy: &policy, Elapsed: 15 * time.Second, Observation: Observation{
			Target: "apps/Deployment/worker", Spec: 5, Status: 5, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true,
		}}
		ask := func(o Outcome) Decision {
			in.Outcomes = []Outcome{o}
			result := Step(in)
			in.Record = result.Record
			return result.Decision
		}
		ask(Outcome{Value: 25})
		if in.Observation.Stale = stale; !stale {
			in.Observation.Spec, in.Observation.Status = 25, 25
		}
		wantReplicas(t, ask(Outcome{Value: 125}), 25)
		ask(Outcome{Value: 25})
		var d Decision
		for range 40 { // 10 minutes, twice the window
			d = ask(Outcome{Err: errors.New("timed out")})
		}
		if d.Value != policy.Target.Times(25) {
			t.Errorf("stale %v: sent %v, want 25 replicas: %s", stale, d.Value, d.Why())
		}
	}
}
