package scaling

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

type slowQuery struct{ fakeQuery }

func (slowQuery) ReadTimeout() time.Duration { return 10 * time.Second }

// slowSource returns 12 after 4 s, unless the context ends first.
type slowSource struct{}

func (slowSource) Read(ctx context.Context, _ []Query) []Outcome {
	select {
	case <-time.After(4 * time.Second):
		return []Outcome{{Value: 12}}
	case <-ctx.Done():
		return []Outcome{{Err: ctx.Err()}}
	}
}

func TestSlowSourceIsReadWithinItsTimeout(t *testing.T) {
	for name, c := range map[string]struct {
		replicas int32
		job      bool
		polls    int
		every    time.Duration
	}{
		"running": {1, false, 2, 15 * time.Second}, "at zero": {0, false, 2, 30 * time.Second},
		"at zero, rare polls": {0, false, 2, 5 * time.Minute}, "ScaledJob": {0, true, 1, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(c.replicas), request("a")
			r.observer.obs.Job, req.Policy.Behavior, req.Policy.Triggers[0].Query = c.job, nil, slowQuery{}
			e := NewEvaluator(Options{Source: slowSource{}, Store: r.store, Observer: r.observer})
			var d Decision
			for range c.polls {
				ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
				d = e.Evaluate(ctx, req)
				cancel()
				time.Sleep(c.every)
			}
			if d.Err != nil || !d.Active || d.Replicas != 3 {
				t.Errorf("%s: %d replicas, want 3: %s", name, d.Replicas, d.Why())
			}
		})
	}
}

func TestScaledJobGetsNoCachedValue(t *testing.T) {
	r, req := newRig(0), request("a")
	r.observer.obs.Job, req.Policy.Behavior, req.Policy.Target, req.Policy.Interval = true, nil, 5000, time.Hour
	activity := req
	activity.ActivityOnly = true
	for poll, messages := range []float64{1, 0, 2} {
		r.source.set("a", messages, false)
		value, active := r.Answer(t.Context(), req).Value.Float(), r.Answer(t.Context(), activity).Active
		if value != messages || active != (messages > 0) || r.source.count("a") != poll+1 {
			t.Errorf("poll %d: value %v, active %v, %d reads", poll, value, active, r.source.count("a"))
		}
	}
}

func TestValueTypeIsServedWithoutBehavior(t *testing.T) {
	r, req := newRig(2), given(12)
	r.observer.obs.ValueType, req.Policy.Behavior, req.Policy.Target = true, nil, 5000
	if d := r.Evaluate(t.Context(), req); d.Value != 12_000 {
		t.Errorf("value %v, want 12: %s", d.Value.Float(), d.Why())
	}
}
