package decision

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// accumulateSteps combines rate-limited steps until they exceed the HPA's tolerance,
// within the bounds. At the default of 0.1 (configurable per HPA since Kubernetes 1.35),
// an HPA never goes from 20 to 19, so one pod per 15 s would never scale down. Instead the
// count goes from 20 to 17 after three periods without a change.
func (s *Stepper) accumulateSteps() {
	step, desired := s.Decision.Limited.Replicas-s.current, s.bounded(s.Decision.Stabilized.Replicas).Replicas
	limited := s.Decision.Limited.Reason == algorithm.ScaleDownLimit || s.Decision.Limited.Reason == algorithm.ScaleUpLimit
	if !limited || step == 0 || s.In.Degraded || s.reachable(s.Decision.Replicas) {
		return
	}
	sign := int32(1)
	if step < 0 {
		sign = -1
	}
	next := s.Decision.Replicas
	for (desired-next)*sign > 0 && !s.reachable(next) {
		next += sign
	}
	ready := max(s.Record.SeenSince, lastEvent(s.Record)) + s.timeToReach(next)
	switch {
	case !s.reachable(next):
	case s.now < ready:
		s.Decision.Limited.Until = s.wall(ready)
	default:
		s.Decision.Replicas, s.Decision.Limited.Replicas = next, next
	}
}

// timeToReach returns how long the scaling policies need to allow a count: the number of
// steps times the period. The fastest policy applies, or with selectPolicy Min the
// slowest.
func (s *Stepper) timeToReach(next int32) (wait time.Duration) {
	b := *s.p.Behavior
	rules, whole := &b.ScaleUp, next-s.current
	if whole < 0 {
		rules, whole = &b.ScaleDown, -whole
	}
	policies := rules.Policies
	for i, p := range policies {
		rules.Policies = policies[i : i+1]
		step := algorithm.Limit(s.current, next, s.bounds, b, nil, s.now).Replicas - s.current
		step = max(step, -step, 1) // a percentage of 0 replicas is 0
		if alone := p.Period * time.Duration((whole+step-1)/step); wait == 0 || (alone < wait) != (rules.Select == algorithm.SelectMin) {
			wait = alone
		}
	}
	return wait
}

// reachable reports whether some value makes the HPA choose a count. An unobserved HPA is
// assumed to have no tolerance.
func (s *Stepper) reachable(replicas int32) bool {
	return s.simulated() || s.encoded(replicas, s.obs.Spec, s.obs.Status).Reachable
}
