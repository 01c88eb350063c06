package decision

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// saveUp makes a step that a rate policy has cut one that the HPA takes. With a tolerance of
// 0.1, as all HPAs have it before Kubernetes 1.35, an HPA never goes from 20 to 19: of a policy
// of one pod per 15 s nothing would ever come, and no such workload would sleep. So steps are
// saved up until they come to one that counts: from 20 to 17, once nothing has moved for
// three periods. They never add up to more than the bounds allow.
func (s *Stepper) saveUp() {
	step, wish := s.Decision.Limited.Replicas-s.current, s.bounded(s.Decision.Stabilized.Replicas).Replicas
	cut := s.Decision.Limited.Reason == algorithm.ScaleDownLimit || s.Decision.Limited.Reason == algorithm.ScaleUpLimit
	if !cut || step == 0 || s.In.Degraded || s.lands(s.Decision.Replicas) {
		return
	}
	sign := int32(1)
	if step < 0 {
		sign = -1
	}
	next := s.Decision.Replicas
	for (wish-next)*sign > 0 && !s.lands(next) {
		next += sign
	}
	ready := max(s.Record.SeenSince, lastEvent(s.Record)) + s.saving(next)
	switch {
	case !s.lands(next):
	case s.now < ready:
		s.Decision.Limited.Until = s.wall(ready)
	default:
		s.Decision.Replicas, s.Decision.Limited.Replicas = next, next
	}
}

// saving is how long nothing must have moved until a policy's steps add up to a count: its period,
// as often as its own step goes into the whole one. Of several, selectPolicy has the quickest, or
// with Min the slowest.
func (s *Stepper) saving(next int32) (wait time.Duration) {
	b := *s.p.Behavior
	rules, whole := &b.ScaleUp, next-s.current
	if whole < 0 {
		rules, whole = &b.ScaleDown, -whole
	}
	policies := rules.Policies
	for i, p := range policies {
		rules.Policies = policies[i : i+1]
		step := algorithm.Limit(s.current, next, s.bounds, b, nil, s.now).Replicas - s.current
		step = max(step, -step, 1) // percent of 0 are none
		if alone := p.Period * time.Duration((whole+step-1)/step); wait == 0 || (alone < wait) != (rules.Select == algorithm.SelectMin) {
			wait = alone
		}
	}
	return wait
}

// lands reports whether the HPA can be made to go to a count. One that is not observed is
// taken to have no tolerance.
func (s *Stepper) lands(replicas int32) bool {
	return s.simulated() || s.encoded(replicas, s.obs.Spec, s.obs.Status).Reachable
}
