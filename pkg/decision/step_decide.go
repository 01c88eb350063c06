package decision

import (
	"github.com/dashpot-project/dashpot/pkg/activation"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// stabilise applies the windows, scaling policies, bounds and activation rules.
func (s *Stepper) stabilise() {
	rules := activation.Policy{CanSleep: s.canSleep, Quiet: s.p.quiet()}
	state := rules.State(activation.Triggers{
		Passive: !s.p.canWork(), Active: s.working, Missing: s.unread || !s.inSight(),
		LastActive: s.Record.LastActive, EverActive: s.Record.EverActive,
	}, s.now)
	s.Decision.Over = state == activation.ScalingDown
	if s.Record.EverActive {
		s.Decision.CooldownUntil = s.wall(rules.Until(s.Record.LastActive))
	}
	unseen, rest := s.unseen(), s.rest()
	decided := max(s.count(), unseen)
	if s.In.Degraded { // other pods may have decided on more
		decided = max(decided, s.current)
	}
	s.remember()

	state = rules.Settle(state, activation.Workload{
		Current: s.current, Decided: decided, Floor: rest, Stalled: s.kept(),
		WasInactive: !s.simulated() && !s.Record.Active, StoreDown: s.In.Degraded, MayRunUnseen: unseen > 0,
	})
	s.Decision.Awake = state.KeepsRunning()
	switch {
	case s.Decision.Awake, state == activation.Blocked, state == activation.Passive && max(s.obs.Spec, unseen) > 0:
		s.Decision.Replicas = max(decided, s.floor())
	case s.current > 0 && !s.simulated() && !s.obs.Native: // until KEDA's own cooldown ends
		s.Decision.Replicas = rest
	}
}

// count is the number of replicas after windows, policies and bounds. A count
// outside the bounds is brought back at once, as the HPA does, if it takes the way: with a
// tolerance of 0.1 it would stay at 65 for ever, and not go to a bound of 60. When work is over,
// the floor is the wish and no window holds it. Limits are computed from at least
// one replica, so that a Percent-only policy can still wake a workload.
func (s *Stepper) count() int32 {
	b, from := *s.p.Behavior, max(1, s.current)
	if back := s.bounded(from); s.current > 0 && back.Reason != algorithm.DesiredWithinRange && s.lands(back.Replicas) {
		s.Decision.Limited = back
		return back.Replicas
	}
	var wish int32
	switch {
	case s.Decision.Over:
		wish = s.floor()
		s.Decision.Stabilized = Checked{Replicas: wish, Reason: algorithm.ReadyForNewScale}
	default:
		held := algorithm.Stabilize(s.reached(), s.desired, s.Record.History, s.now, b)
		s.Decision.Stabilized = Checked{Replicas: held.Replicas, Reason: held.Reason}
		if held.Until > 0 {
			s.Decision.Stabilized.Until = s.wall(held.Until)
		}
		wish = held.Replicas
	}
	limited := algorithm.Limit(from, wish, s.bounds, b, s.Record.Events, s.now)
	s.Decision.Limited = Checked{Replicas: limited.Replicas, Reason: limited.Reason}
	if limited.Until > 0 {
		s.Decision.Limited.Until = s.wall(limited.Until)
	}
	if s.current > 0 && limited.Reason == algorithm.DesiredWithinRange {
		s.Decision.Limited = s.bounded(limited.Replicas)
	}
	return s.Decision.Limited.Replicas
}

// bounded is a count, or the bound that it is beyond.
func (s *Stepper) bounded(replicas int32) Checked {
	switch {
	case replicas > s.bounds.Max:
		return Checked{Replicas: s.bounds.Max, Reason: algorithm.TooManyReplicas}
	case replicas < s.bounds.Min:
		return Checked{Replicas: s.bounds.Min, Reason: algorithm.TooFewReplicas}
	}
	return Checked{Replicas: replicas, Reason: algorithm.DesiredWithinRange}
}

// reached is the count that the windows hold. What sleeps may long be awake, and at the
// highest count that was served since it fell asleep, where nobody has seen it yet: who
// then served 2 after 4 would have the HPA take two pods away within the window.
func (s *Stepper) reached() int32 {
	if s.current > 0 {
		return s.current
	}
	return max(1, s.Record.Highest)
}

// remember adds a fresh recommendation to the windows. Upstream adds the count
// before windows and limits, after it has used them; so do we. A fallback is
// nothing that was recommended, and is not remembered.
//
// An HPA recommends anew each time that it asks. With an interval of 300 s, a window of as much
// would be over when the next reading comes, and one empty answer would take 9 of 10 pods at once:
// a reading that serves for as long as GapLimit is remembered again.
func (s *Stepper) remember() {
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

// passThrough leaves the decision to the HPA. The count is what the HPA's formula
// gives, without the HPA's windows and policies, which are not ours to know. A native
// HPA that may scale to zero is told 0 where there is no work, and one that may not
// is told every reading. The store has no part in it: a reading is as good without, and one
// higher value in its place would begin the HPA's window of 300 s anew.
func (s *Stepper) passThrough() {
	s.remember()
	s.Decision.Awake = s.working || s.unread || !s.canWork() || s.obs.Native && !s.canSleep
	switch desired := min(s.desired, s.bounds.Max); {
	case s.Decision.Awake, s.current > 0 && !s.obs.Native:
		s.Decision.Replicas = max(desired, s.floor())
	case !s.obs.Native:
		s.Decision.Replicas = desired
	}
}
