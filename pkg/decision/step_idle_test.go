package decision

import (
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

func TestLongIdleWorkloadScalesDownAtPolicyRate(t *testing.T) {
	runs := func(in *Input, count int32) {
		in.Observation.Spec, in.Observation.Status = count, count
		in.Observation.Revision++
	}
	for _, c := range []struct {
		name   string
		before int32 // pods, for three hours
		sleeps bool  // before
		then   func(in *Input)
	}{
		{"minReplicaCount becomes 0, or paused-scale-in ends", 10, false, func(in *Input) { in.Observation.ToZero = true }},
		{"raised by hand, from zero", 0, true, func(in *Input) { runs(in, 10) }},
		{"forgotten", 10, false, func(in *Input) {
			in.Observation.ToZero, in.Record = true, in.Record.Cleared(in.Now)
		}},
	} {
		in := Input{
			Now: epoch, Policy: quietUnion(),
			Observation: Observation{
				Target: "apps/Deployment/worker", Bounds: algorithm.Bounds{Min: 1, Max: 100}, ToZero: c.sleeps,
				HPA: HPA{Name: "worker", Target: 1000},
			},
		}
		in.Policy.Behavior.ScaleDown.Policies = []algorithm.RatePolicy{pods(1, 60)}
		in.Policy.Triggers[0].Activation = 100 // and 50 jobs wait, 5 per replica
		runs(&in, c.before)
		ask := func() Decision {
			in.Outcomes = []Outcome{{Value: 50}}
			r := Step(in)
			in.Record, in.Elapsed, in.Now = r.Record, 15*time.Second, in.Now.Add(15*time.Second)
			return r.Decision
		}
		for range 3 * 60 * 4 {
			ask()
		}
		c.then(&in)
		began := in.Now
		for d := ask(); d.Active && in.Now.Sub(began) < time.Hour; d = ask() {
			if d.Replicas != in.Observation.Spec {
				runs(&in, d.Replicas)
			}
		}
		if took := in.Now.Sub(began); in.Observation.Spec != 1 || took < 8*time.Minute {
			t.Errorf("%s: let go of %d pods after %v", c.name, in.Observation.Spec, took)
		}
	}
}
