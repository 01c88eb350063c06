package decision

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/activation"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// takeOutcomes files fresh readings, and closes the silence or the blind time
// that they end.
func (s *Stepper) takeOutcomes() {
	if len(s.In.Outcomes) == 0 {
		return
	}
	s.fresh, s.Changed = true, true
	wasFailing, hadReadings := s.Record.Failing(), len(s.Record.Readings) > 0
	wasWorking, wasQuiet := s.before()
	s.Record.Readings = s.filed()
	switch {
	case s.Record.Failing():
		if !wasFailing || !hadReadings {
			s.Record.FailingSince = s.now
		}
	default:
		if wasFailing && hadReadings {
			s.endBlindTime()
		} else if hadReadings && s.now-s.Record.ReadAt > s.p.MaxReadingAge() {
			s.endGap(wasWorking, wasQuiet)
		}
		s.Record.GoodAt = s.now
	}
	s.Record.ReadAt = s.now
}

// before reports whether any reading on file is work, and whether all of them say that there is none.
func (s *Stepper) before() (working, quiet bool) {
	quiet = true
	for i, t := range s.p.Triggers {
		r, ok := s.p.onFile(s.Record.Readings, i, s.obs.Spec)
		known := ok && !r.Failed()
		work := known && activation.IsActive(r.Value, t.Activation)
		working, quiet = working || work, quiet && known && !work
	}
	return working, quiet
}

// filed is the record's readings with the outcomes in place. A failure keeps the
// last value, for the trace.
func (s *Stepper) filed() []Reading {
	readings := make([]Reading, len(s.p.Triggers))
	for i, t := range s.p.Triggers {
		query, outcome := t.ReadingID(), s.In.Outcomes[i]
		fault := outcome.Fault()
		if fault == nil {
			readings[i] = Reading{Query: query, Value: outcome.Value, Spec: outcome.Spec, At: s.now, Known: true, Note: outcome.Note}
			continue
		}
		if old, ok := s.p.onFile(s.Record.Readings, i, s.obs.Spec); ok {
			readings[i] = old
		}
		readings[i].Query, readings[i].Spec, readings[i].Error = query, outcome.Spec, fault.Error()
	}
	return readings
}

// endUnrecorded ends the blind time that the next reading would not show to be one.
//
// A silence in the record is a gap only for a process that would have recorded a question. One that
// has just started, was without the store, or had to refuse the policy cannot say that nobody asked:
// a typo that is mended after five minutes, between two empty readings, would take 20 pods to 1.
func (s *Stepper) endUnrecorded() {
	switch silence := s.now - s.Record.EvaluatedAt; {
	case s.In.Blind && s.Record.Failing(): // the failures are about to be dropped, with all readings
		s.endBlindTime()
	case s.In.Unsure && !s.Record.Failing() && silence > s.p.MaxReadingAge():
		s.pauseCooldown(silence)
		s.Record = s.Record.sighted(s.now, s.current)
	}
}

// endBlindTime: readings failed while somebody asked, and now they answer again.
// That time is no quiet time, and unless it was short the present count stands as
// a recommendation, so that nothing falls before a window of seeing has passed.
// Short is less than the window and less than three failures in a row take, so that
// one failed read now and then does not keep a long window full for ever.
func (s *Stepper) endBlindTime() {
	blind := s.now - s.Record.GoodAt
	s.pauseCooldown(blind)
	if blind >= max(min(GapLimit, s.downWindow()), 4*s.p.Interval) {
		s.Record = s.Record.sighted(s.now, s.current)
	}
}

// endGap: nobody asked for a while, or another replica answered that could not reach
// the store. The last recommendation and the last activity are taken to have lasted
// until now; what was scaled up meanwhile counts as both. Nothing is woken by what was work
// before the silence.
func (s *Stepper) endGap(wasWorking, wasQuiet bool) {
	lasted, rose := s.Record.Recommended, s.current > s.Record.Replicas
	if rose {
		lasted = max(lasted, s.current)
	}
	since := s.Record.SeenSince
	s.Record = s.Record.sighted(s.now, lasted)
	if (wasQuiet || wasWorking) && !rose { // that has lasted, too
		s.Record.SeenSince = since
	}
	if s.current > 0 && (wasWorking || rose) {
		s.Record.LastActive, s.Record.EverActive = s.now, true
	}
}

func (s *Stepper) downWindow() time.Duration {
	if s.p.Stabilised() {
		return s.p.Behavior.ScaleDown.Window
	}
	return algorithm.DefaultBehavior().ScaleDown.Window
}

// recommend asks the formula for every trigger and takes the largest. A trigger that cannot
// be read asks for the fallback, once that is due. recommend returns why nothing can be
// recommended: no trigger could be read, or one could not and the others ask for less than
// there is, or at zero for nothing.
func (s *Stepper) recommend() error {
	running := s.current // 22 pods of a rollout are the 20 that were asked for
	if s.as == PassThrough {
		running = s.status // as the HPA has it
	}
	s.Decision.Basis = Basis{
		Policy: s.p, Readings: s.Record.Readings, Clock: s.now, Spec: s.obs.Spec, Running: running, Tolerance: s.p.tolerance(s.as, s.obs.HPA),
		Lasting:   s.as == PassThrough && s.current > 0 && !s.obs.Native && !s.obs.Formula && !s.kedaFallsBack(),
		ValueType: s.obs.ValueType,
	}
	var all algorithm.Combination
	var least int32 // that a fallback leaves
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

// tolerance is ours when the windows are ours, else the HPA's as far as it is
// known.
func (p *Policy) tolerance(as Mode, hpa HPA) algorithm.Tolerance {
	switch {
	case as != PassThrough:
		return p.Behavior.Tolerance()
	case hpa.Target > 0:
		return hpa.Tolerance
	}
	return algorithm.Tolerance{Down: algorithm.DefaultTolerance, Up: algorithm.DefaultTolerance}
}

// reading is the one on file for a trigger, if it can be decided on, or the fallback that is due in
// its place.
func (s *Stepper) reading(trigger int) (r Reading, ok bool, fallback *Fallback) {
	if fallback = s.dueFallback(trigger); fallback == nil {
		r, ok = s.Decision.Basis.usable(trigger)
	}
	return r, ok, fallback
}
