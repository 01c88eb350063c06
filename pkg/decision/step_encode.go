package decision

import (
	"cmp"
	"fmt"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// encode sets the value to send: the encoded replica count, or in pass-through the metric value.
func (s *Stepper) encode() {
	target := s.hpaTarget()
	s.Decision.Active = s.Decision.Awake
	switch {
	case s.mode != PassThrough:
		s.accumulateSteps()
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

// encodeReading sends the deciding trigger's value. It is converted if the HPA's target
// can differ from the trigger's, as with several triggers, a shared policy or a plain HPA:
// 37 at a target of 5 is 7.4 at a target of 1.
func (s *Stepper) encodeReading(target algorithm.Milli) {
	i := s.Decision.Decider
	if s.p.Triggers[i].Counts && !s.obs.Formula {
		s.encodeFor(s.Decision.Replicas, target)
		return
	}
	sent, own := s.Record.Readings[i].Value, cmp.Or(s.Record.Readings[i].Target, s.p.Triggers[i].Target)
	rounded := target != s.p.Target && target == whole(s.p.Target) // by KEDA before 2.17
	if rounded || len(s.p.Triggers) > 1 || s.obs.Native || s.p.Target != own {
		sent = sent / own.Float() * target.Float()
	}
	value, err := algorithm.NearestMilli(sent)
	if err != nil { // the value was valid, so the conversion overflowed
		value = algorithm.MaxMilli
	}
	if s.active {
		value = max(value, 1) // 2 jobs at 5000 each round to 0, which would scale to zero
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

// hold keeps the replica count because of err. It returns the error instead if no replicas
// are known to run, if the HPA holds on errors itself (a plain HPA, or KEDA's with a
// formula), or if KEDA counts errors for its fallback.
func (s *Stepper) hold(err error) {
	held := s.mayRun()
	if held <= 0 || s.obs.Native || s.obs.Formula || s.kedaFallsBack() {
		s.Decision.Err = err
		return
	}
	s.Decision.Held = err
	s.Decision.Replicas, s.Decision.Awake, s.Decision.Active = held, true, true
	if s.obs.ValueType { // the HPA multiplies the replicas by the ratio, so 1 holds them
		s.Decision.Value = s.hpaTarget()
		return
	}
	s.encodeFor(held, s.hpaTarget())
}

// mayRun returns the highest replica count that may be running.
func (s *Stepper) mayRun() int32 { return max(s.current, s.unobservedReplicas()) }

// hpaTarget returns the target that the HPA divides by: the observed one, which lags
// behind an edit, or else the policy's. KEDA copies the policy's target to its HPA, so
// during an API server outage either may apply. The larger is safe: 20 replicas at an old
// target of 5 encode as 100, which is only 10 replicas at a new target of 10.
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
