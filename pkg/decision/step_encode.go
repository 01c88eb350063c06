package decision

import (
	"fmt"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// encode finds the value to send: the count itself where the windows are ours, the
// reading where they are the HPA's.
func (s *Stepper) encode() {
	target := s.hpaTarget()
	s.Decision.Active = s.Decision.Awake
	switch {
	case s.as != PassThrough:
		s.saveUp()
		s.encodeFor(s.Decision.Replicas, target)
	case s.obs.Native && !s.Decision.Awake: // 0
	case s.Decision.Fallback && s.obs.ValueType:
		s.Decision.Value = target.Times(s.desired) / algorithm.Milli(max(1, s.current))
	case s.Decision.Fallback:
		s.Decision.Value = target.Times(s.desired)
	default:
		s.encodeReading(target)
	}
}

// encodeReading sends the reading of the trigger that decided. KEDA's HPA divides by
// the target of the only trigger, whose reading passes unchanged. Where the target is
// another, because there are several triggers, each in its own unit, or because the
// policy is shared or the HPA has a target of its user's, the reading is expressed in
// its unit: 37 at 5 per replica are 7.4 at 1.
func (s *Stepper) encodeReading(target algorithm.Milli) {
	i := s.Decision.Decider
	if s.p.Triggers[i].Counts && !s.obs.Formula {
		s.encodeFor(s.Decision.Replicas, target)
		return
	}
	sent := s.Record.Readings[i].Value
	rounded := target != s.p.Target && target == whole(s.p.Target) // by KEDA before 2.17
	if rounded || len(s.p.Triggers) > 1 || s.obs.Native || s.p.Target != s.p.Triggers[i].Target {
		sent = sent / s.p.Triggers[i].Target.Float() * target.Float()
	}
	value, err := algorithm.NearestMilli(sent)
	if err != nil { // the reading is sound, so in the metric's unit it is only too large
		value = algorithm.MaxMilli
	}
	if s.working {
		value = max(value, 1) // 2 jobs at 5000 each are 0.0004 replicas: not 0, which lets an HPA sleep
	}
	s.Decision.Value = value
}

// encodeFor sets the value that makes the HPA choose a replica count.
func (s *Stepper) encodeFor(replicas int32, target algorithm.Milli) {
	switch {
	case replicas > 0 && target > algorithm.MaxMilli/algorithm.Milli(replicas): // a capped value would scale down
		s.Decision.Err = fmt.Errorf("%w: %d replicas at a target of %v exceed the largest metric value, %v; use a larger unit for the metric",
			ErrBadPolicy, replicas, target.Float(), algorithm.MaxMilli.Float())
	case s.obs.HPA.Target == 0:
		s.Decision.Value = target.Times(replicas)
	default:
		encoded := s.encoded(replicas, s.obs.Spec, s.obs.Status)
		s.Decision.Value, s.Decision.Swallowed = encoded.Value, !encoded.Reachable
	}
}

// encoded is algorithm.Encode for the observed HPA.
func (s *Stepper) encoded(replicas, spec, status int32) algorithm.Encoded {
	target, tolerance := s.hpaTarget(), s.obs.HPA.Tolerance
	e := algorithm.Encode(replicas, spec, status, target, tolerance)
	if s.obs.HPA.WholeNumbers && e.Reachable {
		e.Value = whole(e.Value)
		if got, _ := algorithm.AverageValue(e.Value, target, status, tolerance); got != replicas {
			e = algorithm.Encoded{Value: target.Times(spec)}
		}
	}
	if !e.Reachable && !s.obs.Stale && !s.outdated { // otherwise the bounds may have changed
		if value, ok := algorithm.EncodeBound(replicas, status, target, tolerance, s.obs.Bounds); ok {
			return algorithm.Encoded{Value: value, Reachable: true}
		}
	}
	return e
}

// whole rounds up to an integer.
func whole(m algorithm.Milli) algorithm.Milli { return (m + 999) / 1000 * 1000 }

// hold keeps the count where it is because of err. A native HPA does so by itself when
// it gets the error, and so does KEDA's where it has a formula. Where nothing runs, or nobody
// knows what runs, there is nothing to keep and the error itself is the answer too.
func (s *Stepper) hold(err error) {
	kept := s.mayRun()
	if kept <= 0 || s.obs.Native || s.obs.Formula || s.kedaFallsBack() {
		s.Decision.Err = err
		return
	}
	s.Decision.Held = err
	s.Decision.Replicas, s.Decision.Awake, s.Decision.Active = kept, true, true
	if s.obs.ValueType { // the HPA multiplies the ratio by what runs: 1 keeps it
		s.Decision.Value = s.hpaTarget()
		return
	}
	s.encodeFor(kept, s.hpaTarget())
}

// mayRun is the count that runs, or may where nobody sees it.
func (s *Stepper) mayRun() int32 { return max(s.current, s.unseen()) }

// hpaTarget is the target that the HPA really divides by: the observed one, which
// lags behind an edit, or the policy's. KEDA writes the policy's to its HPA. So where the API server
// does not answer, either may be in force, and the larger loses no pods: 20 replicas at an old
// target of 5 would be 100, of which the HPA makes 10 at a new one of 10.
func (s *Stepper) hpaTarget() algorithm.Milli {
	seen := s.obs.HPA.Target
	if s.obs.Stale && !s.obs.Native {
		return max(seen, s.p.Target)
	}
	if seen > 0 {
		return seen
	}
	if s.obs.HPA.WholeNumbers {
		return whole(s.p.Target)
	}
	return s.p.Target
}
