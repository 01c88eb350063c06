package decision

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// takeOutcomes caches new read results, and ends any gap in polling or metrics.
func (s *Stepper) takeOutcomes() {
	if len(s.In.Outcomes) == 0 {
		return
	}
	s.fresh, s.Changed = true, true
	wasFailing, hadReadings := s.Record.Failing(), len(s.Record.Readings) > 0
	wasActive, wasInactive := s.cachedActivity()
	s.Record.Readings = s.updatedReadings()
	switch {
	case s.Record.Failing():
		if !wasFailing || !hadReadings {
			s.Record.FailingSince = s.now
		}
	default:
		if wasFailing && hadReadings {
			s.endMetricsGap()
		} else if hadReadings && s.now-s.Record.ReadAt > s.p.MaxReadingAge() {
			s.endPollingGap(wasActive, wasInactive)
		}
		s.Record.GoodAt = s.now
	}
	s.Record.ReadAt = s.now
}

// cachedActivity reports whether any cached value is active, and whether all are known to
// be inactive.
func (s *Stepper) cachedActivity() (active, inactive bool) {
	inactive = true
	for i, t := range s.p.Triggers {
		r, ok := s.p.cached(s.Record.Readings, i, s.obs.Spec)
		known := ok && !r.Failed()
		above := known && t.Active(r.Value, r.Activity)
		active, inactive = active || above, inactive && known && !above
	}
	return active, inactive
}

// updatedReadings applies the outcomes to a copy of the readings. A failure keeps the last
// value, for the trace.
func (s *Stepper) updatedReadings() []Reading {
	readings := make([]Reading, len(s.p.Triggers))
	for i, t := range s.p.Triggers {
		query, outcome := t.ReadingID(), s.In.Outcomes[i]
		fault := outcome.Fault()
		if fault == nil {
			readings[i] = Reading{
				Query: query, Value: outcome.Value, Spec: outcome.Spec, At: s.now, Known: true, Note: outcome.Note,
				Activity: outcome.Activity, Target: outcome.Target,
			}
			continue
		}
		if old, ok := s.p.cached(s.Record.Readings, i, s.obs.Spec); ok {
			readings[i] = old
		}
		readings[i].Query, readings[i].Spec, readings[i].Error = query, outcome.Spec, fault.Error()
	}
	return readings
}

// endUnrecordedGap ends a metrics gap that the next read would not detect.
//
// A pod that has just started, lost the store or refused the policy may have missed
// requests, so it cannot assume a pause in polling. Otherwise a typo that is fixed after
// five minutes, between two reads of 0, would scale 20 pods to 1.
func (s *Stepper) endUnrecordedGap() {
	switch silence := s.now - s.Record.EvaluatedAt; {
	case s.In.Blind && s.Record.Failing(): // seed is about to drop the readings, and their failures
		s.endMetricsGap()
	case s.In.Unsure && !s.Record.Failing() && silence > s.p.MaxReadingAge():
		s.pauseCooldown(silence)
		s.Record = s.Record.windowRestarted(s.now, s.current)
	}
}

// endMetricsGap handles the first successful read after failures. The gap is excluded from
// the cooldown. A long gap also restarts the scale-down window at the current count. A
// short one does not, or occasional failures would block scale-down forever.
func (s *Stepper) endMetricsGap() {
	gap := s.now - s.Record.GoodAt
	s.pauseCooldown(gap)
	if gap >= max(min(GapLimit, s.downWindow()), 4*s.p.Interval) {
		s.Record = s.Record.windowRestarted(s.now, s.current)
	}
}

// endPollingGap handles a time without requests, or one in which a pod without the store
// served them. The last recommendation and activity are assumed to have lasted, and a
// scale-up in the gap counts as both. Earlier activity never scales a workload from zero.
func (s *Stepper) endPollingGap(wasActive, wasInactive bool) {
	lasted, rose := s.Record.Recommended, s.current > s.Record.Replicas
	if rose {
		lasted = max(lasted, s.current)
	}
	since := s.Record.SeenSince
	s.Record = s.Record.windowRestarted(s.now, lasted)
	if (wasInactive || wasActive) && !rose { // the gap counts as observed
		s.Record.SeenSince = since
	}
	if s.current > 0 && (wasActive || rose) {
		s.Record.LastActive, s.Record.EverActive = s.now, true
	}
}

func (s *Stepper) downWindow() time.Duration {
	if s.p.Stabilised() {
		return s.p.Behavior.ScaleDown.Window
	}
	return algorithm.DefaultBehavior().ScaleDown.Window
}

// recommend takes the highest recommendation of all triggers. A failed trigger recommends
// its fallback once that is due. It returns an error if all triggers failed, or if one did
// and the others would scale down or stay at zero.
func (s *Stepper) recommend() error {
	running := s.current // ignores the surge pods of a rollout
	if s.mode == PassThrough {
		running = s.status // as the HPA does
	}
	s.Decision.Basis = Basis{
		Policy: s.p, Readings: s.Record.Readings, Clock: s.now, Spec: s.obs.Spec, Running: running, Tolerance: s.p.tolerance(s.mode, s.obs.HPA),
		Lasting:   s.mode == PassThrough && s.current > 0 && !s.obs.Native && !s.obs.Formula && !s.kedaFallsBack(),
		ValueType: s.obs.ValueType,
	}
	var all algorithm.Combination
	var least int32 // a non-static fallback does not scale down
	for i := range s.p.Triggers {
		reading, ok, fallback := s.reading(i)
		proposal := algorithm.Proposal{Failed: !ok && fallback == nil}
		switch {
		case ok:
			proposal.Replicas, _ = s.Decision.Basis.recommended(i, reading.Value)
		case fallback != nil:
			proposal.Replicas = fallback.Replicas
			if !fallback.Static {
				least = s.current
			}
		}
		all.Add(proposal)
	}
	desired, decider, ok := all.Result(max(1, s.current))
	if !ok {
		return &notReadError{s.Decision.Basis}
	}
	if s.dueFallback(decider) != nil || desired < least {
		decider, s.Decision.Fallback = -1, true
	}
	s.desired = max(desired, least)
	s.Decision.Recommended, s.Decision.Decider = s.desired, decider
	return nil
}

// tolerance returns the policy's tolerance, or in pass-through the HPA's if it is known.
func (p *Policy) tolerance(mode Mode, hpa HPA) algorithm.Tolerance {
	switch {
	case mode != PassThrough:
		return p.Behavior.Tolerance()
	case hpa.Target > 0:
		return hpa.Tolerance
	}
	return algorithm.Tolerance{Down: algorithm.DefaultTolerance, Up: algorithm.DefaultTolerance}
}

// reading returns a trigger's usable cached value, or the fallback if that is due.
func (s *Stepper) reading(trigger int) (r *Reading, ok bool, fallback *Fallback) {
	if fallback = s.dueFallback(trigger); fallback == nil {
		r, ok = s.Decision.Basis.usable(trigger)
	}
	return r, ok, fallback
}
