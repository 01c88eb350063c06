package decision

import (
	"github.com/dashpot-project/dashpot/pkg/activation"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// stabilise applies the windows, scaling policies, bounds and activation rules.
func (s *Stepper) stabilise() {
	rules := activation.Policy{CanSleep: s.canScaleToZero, Quiet: s.p.effectiveCooldown()}
	state := rules.State(activation.Triggers{
		Passive: !s.p.canActivate(), Active: s.active, Missing: s.unread || !s.windowObserved(),
		LastActive: s.Record.LastActive, EverActive: s.Record.EverActive,
	}, s.now)
	s.Decision.Over = state == activation.ScalingDown
	if s.Record.EverActive {
		s.Decision.CooldownUntil = s.wall(rules.Until(s.Record.LastActive))
	}
	unobserved, lowest := s.unobservedReplicas(), s.reachableFloor()
	decided := max(s.count(), unobserved)
	if s.In.Degraded { // other pods may have decided on more
		decided = max(decided, s.current)
	}
	s.recordRecommendation()

	state = rules.Settle(state, activation.Workload{
		Current: s.current, Decided: decided, Floor: lowest, Stalled: s.stalled(),
		WasInactive: !s.simulated() && !s.Record.Active, StoreDown: s.In.Degraded, MayRunUnseen: unobserved > 0,
	})
	s.Decision.Awake = state.KeepsRunning()
	switch {
	case s.Decision.Awake, state == activation.Blocked, state == activation.Passive && max(s.obs.Spec, unobserved) > 0:
		s.Decision.Replicas = max(decided, s.floor())
	case s.current > 0 && !s.simulated() && !s.obs.Native: // until KEDA's own cooldown ends
		s.Decision.Replicas = lowest
	}
}

// count returns the replicas after windows, scaling policies and bounds. As in the HPA, a
// count out of bounds returns to them at once, provided the HPA can take that step: at a
// tolerance of 0.1 it would stay at 65 rather than go to 60. After the cooldown, the
// desired count is the floor and no window applies. Rate limits start from at least one
// replica, so that a Percent-only policy can scale from zero.
func (s *Stepper) count() int32 {
	b, from := *s.p.Behavior, max(1, s.current)
	if back := s.bounded(from); s.current > 0 && back.Reason != algorithm.DesiredWithinRange && s.reachable(back.Replicas) {
		s.Decision.Limited = back
		return back.Replicas
	}
	var desired int32
	switch {
	case s.Decision.Over:
		desired = s.floor()
		s.Decision.Stabilized = Checked{Replicas: desired, Reason: algorithm.ReadyForNewScale}
	default:
		held := algorithm.Stabilize(s.reached(), s.desired, s.Record.History, s.now, b)
		s.Decision.Stabilized = Checked{Replicas: held.Replicas, Reason: held.Reason}
		if held.Until > 0 {
			s.Decision.Stabilized.Until = s.wall(held.Until)
		}
		desired = held.Replicas
	}
	limited := algorithm.Limit(from, desired, s.bounds, b, s.Record.Events, s.now)
	s.Decision.Limited = Checked{Replicas: limited.Replicas, Reason: limited.Reason}
	if limited.Until > 0 {
		s.Decision.Limited.Until = s.wall(limited.Until)
	}
	if s.current > 0 && limited.Reason == algorithm.DesiredWithinRange {
		s.Decision.Limited = s.bounded(limited.Replicas)
	}
	return s.Decision.Limited.Replicas
}

// bounded clamps a count to the bounds.
func (s *Stepper) bounded(replicas int32) Checked {
	switch {
	case replicas > s.bounds.Max:
		return Checked{Replicas: s.bounds.Max, Reason: algorithm.TooManyReplicas}
	case replicas < s.bounds.Min:
		return Checked{Replicas: s.bounds.Min, Reason: algorithm.TooFewReplicas}
	}
	return Checked{Replicas: replicas, Reason: algorithm.DesiredWithinRange}
}

// reached returns the current count for the windows. A workload observed at zero may
// already run the highest count served since. Serving 2 after 4 would then remove two pods
// within the window.
func (s *Stepper) reached() int32 {
	if s.current > 0 {
		return s.current
	}
	return max(1, s.Record.Highest)
}

// recordRecommendation adds a new recommendation to the windows. As in the HPA, it is the
// count before windows and limits, added after they are applied. A fallback is not
// recorded.
//
// The HPA recommends on every sync, so a cached value is recorded again after GapLimit.
// Otherwise a window no longer than the interval would be empty at the next read, and one
// low value would scale down at once.
func (s *Stepper) recordRecommendation() {
	highs := s.Record.History.Highs
	switch {
	case s.Decision.Fallback:
	case s.fresh:
		s.Record.Recommended = s.desired
		s.Record.History = s.Record.History.Add(s.now, s.desired)
	case s.desired > 0 && len(highs) > 0 && s.now-highs[len(highs)-1].At >= GapLimit:
		s.Record.History, s.Changed = s.Record.History.AddHigh(s.now, s.desired), true
	}
}

// passThrough leaves the decision to the HPA. Replicas is the result of the HPA formula,
// without the HPA's windows and scaling policies. A plain HPA gets 0 while inactive only
// if it may scale to zero. A store outage changes nothing: the value is still valid, and a
// higher one would restart the HPA's scale-down window.
func (s *Stepper) passThrough() {
	s.recordRecommendation()
	s.Decision.Awake = s.active || s.unread || !s.canActivate() || s.obs.Native && !s.canScaleToZero
	switch desired := min(s.desired, s.bounds.Max); {
	case s.Decision.Awake, s.current > 0 && !s.obs.Native:
		s.Decision.Replicas = max(desired, s.floor())
	case !s.obs.Native:
		s.Decision.Replicas = desired
	}
}
