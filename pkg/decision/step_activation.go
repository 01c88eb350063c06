package decision

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/activation"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// activity updates LastActive, with the time of the read rather than that of the request.
// While pods run, an unreadable trigger may be active, unless a static fallback replaces
// it.
func (s *Stepper) activity() {
	for i, t := range s.p.Triggers {
		reading, ok, fallback := s.reading(i)
		if (!ok || reading.Failed()) && t.canActivate() {
			s.active = s.active || fallback != nil && fallback.Replicas > 0
			s.unread = s.unread || s.current > 0 && (fallback == nil || !fallback.Static)
		}
		if !ok || !t.Active(reading.Value, reading.Activity) {
			continue
		}
		s.active = true
		at := reading.At
		if s.now-max(at, s.Record.LastActive) >= GapLimit { // a long interval: see recordRecommendation
			at = s.now
		}
		if !s.Record.EverActive || at > s.Record.LastActive {
			s.Record.LastActive, s.Record.EverActive = at, true
			s.Changed = true
		}
	}
	s.Decision.EverActive = s.Record.EverActive
	s.Decision.LastActive = s.wall(s.Record.LastActive)
}

// unobservedReplicas returns the count that the HPA may have reached during an API server
// outage: the last one served while active. With 5 observed and 25 served, no window would
// otherwise hold the 25 through a dip. It is 0 in shadow mode, whose counts are not
// applied.
func (s *Stepper) unobservedReplicas() int32 {
	active := s.Record.Active || !s.p.canActivate() // a CPU trigger is never active, but still recommends replicas
	if !s.obs.Stale || !active || s.p.Mode() == Shadow {
		return 0
	}
	if s.mode == PassThrough { // without a value, the HPA keeps what its window held at the last one
		return algorithm.Stabilize(s.bounds.Max, s.Record.Served, s.Record.History, s.Record.GoodAt, algorithm.DefaultBehavior()).Replicas
	}
	return min(s.Record.Served, s.bounds.Max)
}

// reachableFloor returns the count from which the workload scales to zero. That is the
// floor, or the current count if scale-down is disabled or the last step is within the
// HPA's tolerance: at 0.1, a policy's minimum of 50 is never reached from 53.
func (s *Stepper) reachableFloor() int32 {
	floor := s.floor()
	if s.current <= floor {
		return floor
	}
	fixed := s.p.Behavior.ScaleDown.Select == algorithm.SelectDisabled
	if fixed || !s.simulated() && !s.encoded(floor, s.current, s.current).Reachable {
		return s.current
	}
	return floor
}

// stalled reports whether the count has not changed since the cooldown ended for longer
// than the whole scale-down takes. Another metric, such as the memory of idle pods, or the
// HPA's behavior could block the floor forever. If the count falls after all, scale-down
// resumes and the workload is active again.
func (s *Stepper) stalled() bool {
	if !s.Decision.Over || s.simulated() || s.obs.Native || s.current <= s.floor() {
		return false
	}
	if s.p.Companion {
		return s.blocked(s.Record.LastActive+s.p.effectiveCooldown(), s.timeToReach(s.floor()))
	}
	wait := algorithm.MaxWindow // the cause is unknown
	if s.obs.HPA.Others && len(s.obs.HPA.Opaque) == 0 {
		wait = GapLimit // three syncs of a transparent HPA
	}
	since := max(s.Record.SettledAt, s.Record.SeenSince, s.Record.LastActive+s.p.effectiveCooldown())
	return s.now-since >= s.timeToReach(s.floor())+wait
}

// windowObserved reports whether a full scale-down window has passed since the last gap. A
// workload at its floor need not wait for that.
func (s *Stepper) windowObserved() bool {
	return s.current <= s.floor() || s.now-s.Record.SeenSince >= s.downWindow()
}

// pauseCooldown excludes a gap from the cooldown, except at zero replicas, where a longer
// cooldown would activate the workload.
func (s *Stepper) pauseCooldown(gap time.Duration) {
	if s.Record.EverActive && s.current > 0 {
		s.Record.LastActive = activation.Pause(s.Record.LastActive, gap, s.now)
	}
}
