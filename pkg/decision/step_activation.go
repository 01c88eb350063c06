package decision

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/activation"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// activity notes when a reading last was work. An edge is dated with the moment
// at which it was measured, not with the one at which somebody asked. A trigger that cannot
// be read may have work for what runs, unless its fallback says what to think of it.
func (s *Stepper) activity() {
	for i, t := range s.p.Triggers {
		reading, ok, fallback := s.reading(i)
		if (!ok || reading.Failed()) && t.canWork() {
			s.working = s.working || fallback != nil && fallback.Replicas > 0
			s.unread = s.unread || s.current > 0 && (fallback == nil || !fallback.Static)
		}
		if !ok || !activation.IsActive(reading.Value, t.Activation) {
			continue
		}
		s.working = true
		at := reading.At
		if s.now-max(at, s.Record.LastActive) >= GapLimit { // it serves for long: see remember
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

// unseen is what may run where the API server does not answer: the count that was served last,
// if the workload was awake. The HPA may have followed it since this process last saw 5 run: 25 are
// served, the queue dips, and from 5 no window would hold the 25. 0 if there is nothing to go by, as
// for a shadow, which serves what nobody follows.
func (s *Stepper) unseen() int32 {
	awake := s.Record.Active || !s.p.canWork() // cpu is never active, and asks for its count all the same
	if !s.obs.Stale || !awake || s.p.Mode() == Shadow {
		return 0
	}
	if s.as == PassThrough { // without a reading the HPA keeps what its own window held at the last one
		return algorithm.Stabilize(s.bounds.Max, s.Record.Served, s.Record.History, s.Record.GoodAt, algorithm.DefaultBehavior()).Replicas
	}
	return min(s.Record.Served, s.bounds.Max)
}

// rest is the count that a workload sleeps from: its floor, or what runs if it does not shrink
// by policy, or if the HPA would not take the last step: with a tolerance of 0.1 a policy's own
// minimum of 50 is never reached from 53.
func (s *Stepper) rest() int32 {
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

// kept: work is over, and the count stays where it is: nothing has moved for as long as the whole
// glide takes. To wait for the floor would be to wait for ever, for the memory that idle pods use
// as another metric, or for an HPA that may not shrink. If the count falls after all, the glide
// goes on, and the workload is awake.
func (s *Stepper) kept() bool {
	if !s.Decision.Over || s.simulated() || s.obs.Native || s.current <= s.floor() {
		return false
	}
	wait := algorithm.MaxWindow // whatever it is that keeps the count
	if s.obs.HPA.Others && len(s.obs.HPA.Opaque) == 0 {
		wait = GapLimit // three syncs of an HPA that passes counts on
	}
	since := max(s.Record.SettledAt, s.Record.SeenSince, s.Record.LastActive+s.p.quiet())
	return s.now-since >= s.saving(s.floor())+wait
}

// inSight: a scale-down window has been seen since the last time without sight.
// What has come down to its floor has nothing to be held for.
func (s *Stepper) inSight() bool {
	return s.current <= s.floor() || s.now-s.Record.SeenSince >= s.downWindow()
}

// pauseCooldown takes a time off what has passed of the cooldown. A workload at zero has none that
// could be lengthened: it would be woken by it.
func (s *Stepper) pauseCooldown(blind time.Duration) {
	if s.Record.EverActive && s.current > 0 {
		s.Record.LastActive = activation.Pause(s.Record.LastActive, blind, s.now)
	}
}
