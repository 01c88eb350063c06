package decision

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// hpaCount is the replica count that an HPA without windows makes of the decision.
func hpaCount(in Input) int32 {
	o, value := in.Observation, Step(in).Decision.Value
	if o.HPA.WholeNumbers {
		value = whole(value)
	}
	n, _ := algorithm.AverageValue(value, o.HPA.Target, o.Status, o.HPA.Tolerance)
	return min(max(n, o.Bounds.Min), o.Bounds.Max)
}

func TestBoundsAreReachedInsideTheTolerance(t *testing.T) {
	for name, c := range map[string]struct {
		change change
		want   int32
	}{
		"maximum":          {both(runs(91), bounded(1, 100), onFile(5000)), 100},
		"minimum":          {both(runs(54), bounded(50, 100), onFile(0)), 50},
		"the policy's own": {both(runs(91), bounded(1, 200), most(100), onFile(5000)), 91},
		"API server down":  {both(runs(91), bounded(1, 100), onFile(5000), func(in *Input) { in.Observation.Stale = true }), 91},
	} {
		in := ordinary()
		if c.change(&in); hpaCount(in) != c.want {
			t.Errorf("%s: %d replicas, want %d", name, hpaCount(in), c.want)
		}
	}
}

func TestScaledObjectFallback(t *testing.T) {
	for behavior, want := range map[string][2]int32{
		"": {2, 8}, "static": {2, 8}, "currentReplicas": {4, 4}, "currentReplicasIfHigher": {4, 8}, "currentReplicasIfLower": {2, 4},
	} {
		for i, replicas := range []int32{2, 8} {
			in := ordinary()
			both(failed, withoutHistory)(&in)
			in.Observation.Fallback = &ObjectFallback{After: 30 * time.Second, Replicas: replicas, Behavior: behavior}
			if got := hpaCount(in); got != 4 {
				t.Errorf("%q, before the threshold: %d replicas", behavior, got)
			}
			if in.Elapsed = 30 * time.Second; hpaCount(in) != want[i] {
				t.Errorf("%q with %d replicas: got %d, want %d", behavior, replicas, hpaCount(in), want[i])
			}
			if passed(&in); !errors.Is(Step(in).Decision.Err, ErrNotRead) {
				t.Errorf("%q in pass-through: KEDA gets no error to count", behavior)
			}
		}
	}
}

func TestValueTypePassesThrough(t *testing.T) {
	for _, mode := range []change{passed, shadow} {
		in := ordinary()
		both(mode, onFile(12))(&in)
		in.Policy.Target, in.Observation.ValueType, in.Observation.HPA.Target = 5000, true, 0
		if d := Step(in).Decision; d.Value != 12_000 || d.Recommended != 10 {
			t.Errorf("%s: value %v, %d replicas; want 12 and 10", d.Mode, d.Value.Float(), d.Recommended)
		}
		failed(&in)
		in.Policy.Fallback, in.Elapsed = &Fallback{Replicas: 8}, time.Minute
		if d := Step(in).Decision; d.Value != 10_000 {
			t.Errorf("%s: fallback value %v, want twice the target", d.Mode, d.Value.Float())
		}
	}
}

func TestIntegerOnlyKEDA(t *testing.T) {
	half := func(in *Input) { in.Policy.Target, in.Policy.Triggers[0].Target = 500, 500 }
	for name, c := range map[string]struct {
		change           change
		want             int32
		warns, swallowed bool
	}{
		"fractional target":             {both(passed, half, onFile(3)), 6, false, false},
		"rounding leaves the tolerance": {both(passed, half, onFile(2.1)), 5, true, false},
		"a step that needs a fraction":  {both(runs(20), onFile(86)), 20, false, true},
	} {
		in := ordinary()
		in.Observation.HPA.WholeNumbers = true
		c.change(&in)
		d := Step(in).Decision
		if w := Explain(d).Warnings; hpaCount(in) != c.want || (len(w) > 0) != c.warns || d.Swallowed != c.swallowed {
			t.Errorf("%s: %d replicas, swallowed %v, warnings %q", name, hpaCount(in), d.Swallowed, w)
		}
	}
}

func TestAdviceNeedsNoToleranceField(t *testing.T) {
	found := hpaConditions(Decision{Mode: Stabilised, Swallowed: true, HPA: HPA{Target: 1000, Opaque: []string{"a window"}}})
	if len(found) != 2 || strings.Contains(fmt.Sprint(found), "tolerance:") {
		t.Errorf("got %v", found)
	}
}

func TestCappedValueIsNotSent(t *testing.T) {
	in := ordinary()
	in.Observation.HPA.Target = algorithm.MaxMilli / 2
	if d := Step(in).Decision; !errors.Is(d.Err, ErrBadPolicy) {
		t.Errorf("4 replicas were sent as %v", d.Value)
	}
}
