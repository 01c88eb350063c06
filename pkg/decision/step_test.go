package decision

import (
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

func TestStepAllocations(t *testing.T) {
	type variant struct {
		name   string
		change func(*Input)
		want   float64
	}
	variants := []variant{
		{"on file", func(*Input) {}, 0},
		{"on file, not yet followed", func(in *Input) { in.Elapsed = time.Second; in.Observation.Bounds.Max = 7 }, 0},
		{"on file, the count has moved", func(in *Input) { in.Observation.Spec, in.Observation.Status = 0, 0 }, 1}, // an event
		{"on file, of several triggers", several(0), 0},
		{"on file, one failing, the others asking for more", several(1), 0},
		{"on file, fallback", func(in *Input) {
			failing(in)
			in.Record.FailingSince -= time.Hour
			in.Record.Readings[0].At -= time.Hour
			in.Policy.Fallback = &Fallback{Replicas: 3}
		}, 0},
		{"on file, in shadow", func(in *Input) { in.Policy.Shadow = true }, 0},
		{"on file, in pass-through", func(in *Input) { in.Policy.Behavior = nil }, 0},
		{"on file, in open loop", func(in *Input) { in.Observation.OpenLoop = true }, 0},
		{"on file, degraded", func(in *Input) { in.Degraded = true }, 0},
		{"on file, held", failing, 1}, // the error
		// A record is a value: what a reading changes of it is made anew, the readings
		// and the samples of both windows.
		{"fresh", func(in *Input) { in.Elapsed, in.Outcomes = time.Second, []Outcome{{Value: 3}} }, 3},
	}
	for _, samples := range sampleCounts {
		for _, s := range signals() {
			onFile := watched(t, samples, s)
			for _, v := range variants {
				in, policy := onFile, *onFile.Policy
				in.Policy = &policy
				v.change(&in)
				if got := testing.AllocsPerRun(100, func() { Step(in) }); got != v.want {
					t.Errorf("%s, %d samples, %s: %v allocations, want %v: %s", s.name, samples, v.name, got, v.want, Step(in).Decision.Why())
				}
			}
		}
	}
}

// several gives the policy nine triggers more, of which some failed when last read.
func several(failed int) func(*Input) {
	return func(in *Input) {
		readings := in.Record.Readings[:1:1]
		triggers := in.Policy.Triggers[:1:1]
		for i := range 9 {
			query := fmt.Sprintf("list %d", i)
			reading := Reading{Query: query, Value: 15_000, At: in.Record.Clock, Known: true}
			if i < failed {
				reading.Error = "timeout"
			}
			triggers = append(triggers, Trigger{Type: "fake", Target: 1000, Query: fakeQuery{"s", query}})
			readings = append(readings, reading)
		}
		in.Policy.Triggers, in.Record.Readings = triggers, readings
	}
}

func failing(in *Input) {
	reading := in.Record.Readings[0]
	reading.Error = "timeout"
	in.Record.Readings = []Reading{reading}
}

func TestTracesAreUnchangedByLaterSteps(t *testing.T) {
	in := watched(t, 20, signals()[1])
	first := Step(in)
	told := Explain(first.Decision)
	for range 3 {
		in.Record, in.Elapsed = first.Record, time.Second
		for _, outcome := range []Outcome{{Value: 1}, {Err: errors.New("timeout")}} {
			in.Outcomes = []Outcome{outcome}
			in.Record = Step(in).Record
		}
	}
	if again := Explain(first.Decision); !reflect.DeepEqual(again, told) {
		t.Errorf("told %+v, then %+v", told, again)
	}
	want := TriggerTrace{Type: "fake", Query: "list jobs", Known: true, Value: 9981, AgeSeconds: 0.001, Target: 1, Activation: new(float64), Active: true, Recommended: 9981}
	if got := told.Triggers; len(got) != 1 || !reflect.DeepEqual(got[0], want) {
		t.Errorf("traced %+v, want %+v", got, want)
	}
}

func TestHoldErrorNamesEachFailedTrigger(t *testing.T) {
	in := watched(t, 20, signals()[1])
	several(2)(&in)
	in.Record.Readings[3].At -= time.Hour
	in.Observation.Spec = 20_000 // more than the others ask for
	const want = "trigger not read: timeout\ntrigger not read: timeout\ntrigger not read: list 2: the last value is older than 45s"
	if held := Step(in).Decision.Held; held == nil || held.Error() != want {
		t.Errorf("held for %v, want %s", held, want)
	}
}

func TestResourceTriggerTraceIsNeverActive(t *testing.T) {
	in := ordinary()
	onlooks(&in)
	if got := Step(in).Decision.Basis.Triggers(); len(got) != 1 || got[0].Activation != nil {
		t.Errorf("traced %+v", got)
	}
}

func TestTracesExplainUnusableValues(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Input)
		want   TriggerTrace
	}{
		{"failed", failing, TriggerTrace{Known: true, Value: 9981, AgeSeconds: 0.001, Error: "timeout"}},
		{"never read", func(in *Input) { in.Record.Readings = nil }, TriggerTrace{Error: "waiting for the first value of list jobs"}},
		{"another question", func(in *Input) {
			in.Record.Readings = []Reading{{Query: "list mails", Known: true}}
		}, TriggerTrace{Error: "waiting for the first value of list jobs"}},
		{"stale", func(in *Input) { in.Elapsed = time.Minute }, TriggerTrace{
			Known: true, Value: 9981, AgeSeconds: 60, Error: "list jobs: the last value is older than 45s",
		}},
	} {
		in := watched(t, 20, signals()[1])
		c.change(&in)
		c.want.Type, c.want.Query, c.want.Target, c.want.Activation = "fake", "list jobs", 1, new(float64)
		d := Step(in).Decision
		if got := d.Basis.Triggers(); len(got) != 1 || !reflect.DeepEqual(got[0], c.want) {
			t.Errorf("%s: traced %+v, want %+v", c.name, got, c.want)
		}
		if !errors.Is(d.Held, ErrNotRead) || d.Held.Error() != "trigger not read: "+c.want.Error {
			t.Errorf("%s: held for %v, want its trace's error", c.name, d.Held)
		}
	}
}

func TestStepperIsReusable(t *testing.T) {
	s := Stepper{In: ordinary()}
	s.In.Outcomes = []Outcome{{Value: 1000}}
	s.Run()
	s.In.Outcomes = nil
	if s.Run(); !reflect.DeepEqual(s.Result, Step(s.In)) { //nolint:govet // the errors are nil
		t.Errorf("second run: %+v, want %+v", s.Result, Step(s.In))
	}
}

func TestCachedRecommendationIsRenewedAfterGapLimit(t *testing.T) {
	serves := func(seconds, jobs float64) change {
		return both(ago(readingAt, seconds), onFile(jobs), func(in *Input) {
			in.Policy.Interval = time.Minute
			in.Record.History.Highs = []algorithm.Sample{{At: in.Record.Readings[0].At, Replicas: 4}}
		})
	}
	const held = "Stabilized 4 ScaleDownStabilized until 10017"
	testSteps(t, []stepRow{
		{"for less", serves(45-1e-9, 20), "", ""},
		{"for 45 s", serves(45, 20), "", "stored History highs 4@10002, lows 4@10000"},
		{"for 45 s, one replica", serves(45, 5), "Recommended 1, " + held, "stored History highs 4@9957 1@10002, lows 4@10000"},
		{"for 45 s, without work", serves(45, 0), "Recommended 0, " + held, ""},
	})
}

// Sending the current count for each failed read would keep the HPA's window full. With KEDA's
// own scaler, the HPA gets an error and records nothing.
func TestFailedReadDoesNotRestartHPAWindow(t *testing.T) {
	in := ordinary()
	in.Policy.Behavior, in.Policy.Interval, in.Policy.Target, in.Record, in.Elapsed = nil, 15*time.Second, 5000, Record{}, 0
	in.Observation.HPA = HPA{Name: "keda-hpa", Target: 5000, Tolerance: algorithm.Tolerance{Down: 0.1, Up: 0.1}}
	hpa, remembered := algorithm.DefaultController(), algorithm.State{}
	replicas, now := int32(20), time.Duration(0)
	for ; replicas == 20 && now < time.Hour; now += 15 * time.Second {
		in.Outcomes = []Outcome{{Value: 25}}
		switch {
		case now == 0:
			in.Outcomes[0].Value = 100
		case now%(150*time.Second) == 0:
			in.Outcomes = []Outcome{{Err: errors.New("timeout")}}
		}
		in.Observation.Spec, in.Observation.Status = replicas, replicas
		r := Step(in)
		replicas = hpa.Reconcile(algorithm.Input{
			Spec: algorithm.Spec{
				Bounds:  algorithm.Bounds{Min: 1, Max: 100},
				Metrics: []algorithm.Metric{{Source: algorithm.ExternalSource, Target: algorithm.Target{AverageValue: 5000}}},
			},
			Workload: algorithm.Workload{Scale: algorithm.Scale{Spec: replicas, Status: replicas}, Now: now},
			Readings: []algorithm.Reading{{Series: []algorithm.Milli{r.Decision.Value}}},
		}, &remembered).Replicas
		in.Record, in.Elapsed, in.Now = r.Record, 15*time.Second, in.Now.Add(15*time.Second)
	}
	if want := 330 * time.Second; replicas != 5 || now > want {
		t.Errorf("%d replicas after %v, want 5 after %v", replicas, now, want)
	}
}

// Within its tolerance the HPA takes status.replicas, so spec.replicas times the target does
// not hold the count.
func TestPassThroughHoldsCountDuringRollout(t *testing.T) {
	in := Input{
		Policy: &Policy{Metric: "m", Target: 1000, Interval: time.Second, Triggers: []Trigger{
			{Type: "fake", Target: 1000, Query: fakeQuery{"s", "list jobs"}},
		}},
		Observation: Observation{
			Target: "apps/Deployment/worker", Spec: 20, Status: 22, Bounds: algorithm.Bounds{Min: 1, Max: 100},
			HPA: HPA{Name: "keda-hpa-worker", Target: 1000, Tolerance: algorithm.Tolerance{Down: algorithm.DefaultTolerance, Up: algorithm.DefaultTolerance}},
		},
		Now: epoch,
	}
	in.Outcomes = []Outcome{{Err: errors.New("timeout")}}
	if d := Step(in).Decision; d.Value != 19_001 {
		t.Errorf("sends %v, want 19.001, which makes 20 of 22: %s", d.Value.Float(), d.Why())
	}
}

func TestSharedPolicyConvertsPassThroughValue(t *testing.T) {
	behavior := algorithm.DefaultBehavior()
	for name, own := range map[string]Policy{
		"pass-through": {},
		"shadow":       {Behavior: &behavior, Shadow: true},
	} {
		own.Metric, own.Target = "jobs", 1000
		own.Triggers = []Trigger{{Target: 5000, Query: fakeQuery{"s", "list jobs"}}}
		policy := own.SharedAs(&Policy{Metric: "jobs-replicas", Target: 1000})
		d := Step(Input{
			Policy: policy, Outcomes: []Outcome{{Value: 37}},
			Observation: Observation{
				Spec: 8, Status: 8, Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: true,
				HPA: HPA{Name: "keda-hpa-worker", Target: 1000},
			},
		}).Decision
		if d.Value != 7400 {
			t.Errorf("%s: sends %v; want 7.4", name, d.Value.Float())
		}
		if landed, _ := algorithm.AverageValue(d.Value, 1000, 8, algorithm.Tolerance{}); landed != 8 {
			t.Errorf("%s: the HPA lands on %d; want 8", name, landed)
		}
	}
}
