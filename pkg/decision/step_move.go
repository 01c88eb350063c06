package decision

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// recordScale records a change in the observed replica count.
func (s *Stepper) recordScale() {
	if s.simulated() {
		return
	}
	if !s.Record.Observed() { // after shadow mode, simulated events must not limit real scaling
		s.Record.Events = nil
	}
	if s.current != s.Record.Replicas {
		s.recordOverride()
		s.Record = s.Record.scaled(s.current, s.floor(), s.now, s.In.Unsure)
		s.Record.SettledAt = s.now
	}
}

// scaled returns the record after a change in replicas. The part of the change toward a
// served count is a scale event, dated at the previous evaluation, which the HPA acted on.
// Changes between zero and the floor are not events, because rate limits start at the
// floor.
//
// If unverified, the record may omit decisions of other pods. Then a whole scale-down is
// an event, and a count above all served ones counts as a recommendation and as activity.
func (r Record) scaled(to, floor int32, now time.Duration, unverified bool) Record {
	r.Slept = to == 0 && r.Lowest == 0
	if unverified && to > r.Highest {
		r.History = r.History.AddHigh(now, to)
		r.LastActive, r.EverActive = now, true
	}
	change := max(min(to, r.Highest)-max(r.Replicas, floor), 0)
	if to < r.Replicas {
		reached := max(to, floor)
		if !unverified {
			reached = max(reached, r.Lowest)
		}
		change = min(reached-r.Replicas, 0)
	}
	r.Events = addEvent(r.Events, r.EvaluatedAt, change)
	r.Lowest, r.Highest = to, to
	return r
}

// recordSimulatedScale records the event of a simulated count, which follows a decision at once.
func (s *Stepper) recordSimulatedScale(decided int32) {
	if !s.simulated() || s.mode == PassThrough || decided == s.current {
		return
	}
	s.Record.Events = addEvent(s.Record.Events, s.now, max(decided, s.floor())-max(s.current, s.floor()))
}

// addEvent keeps events for the longest valid period, in case a user raises periodSeconds.
func addEvent(events []algorithm.Event, at time.Duration, change int32) []algorithm.Event {
	return algorithm.AddEvent(events, algorithm.Event{At: at, Change: change}, algorithm.MaxPeriod)
}

// overruledLimit is how long an override by another client is tracked.
const overruledLimit = time.Hour

// recordOverride tracks a change to a count outside the range of the last count and the
// decisions since. One is normal manual scaling. Repeats indicate replicas in a manifest,
// or a second controller. It ignores higher counts that the HPA's other metrics or own
// window explain, scaling to zero, and KEDA's scaling from zero.
func (s *Stepper) recordOverride() {
	from, to := s.Record.Replicas, s.current
	highest := max(from, s.Record.Highest)
	if highs := s.Record.History.Highs; len(s.obs.HPA.Opaque) > 0 && len(highs) > 0 {
		highest = max(highest, highs[0].Replicas)
	}
	explained := to >= min(from, s.Record.Lowest) && (to <= highest || s.obs.HPA.Others)
	if explained || s.In.Degraded || from == 0 && !s.obs.Native || to == 0 || s.mode != Stabilised {
		return
	}
	last := s.Record.Overruled
	if last.To != to || s.now-last.At > overruledLimit {
		last = Overruled{To: to}
	}
	s.Record.Overruled = Overruled{To: to, Times: last.Times + 1, At: s.now}
}

// recordZero tracks whether a plain HPA scaled to zero, and will scale from zero. A failed
// status update or a recreated HPA loses the ScaledToZero condition for good, so a zero
// that follows a served 0 is attributed to the HPA too.
func (s *Stepper) recordZero() {
	if !s.obs.Native {
		return
	}
	byHPA := s.obs.Spec == 0 && (s.obs.HPA.ScaledToZero || s.Record.Slept)
	if byHPA != s.Record.Slept {
		s.Record.Slept, s.Changed = byHPA, true
	}
	switch {
	case s.obs.Spec > 0 || s.obs.HPA.ScaledToZero || !s.obs.HPA.Disabled:
	case byHPA:
		s.Decision.Stranded = LostCondition
	default:
		s.Decision.Stranded = ForeignZero
	}
}
