package scaling

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// noteMove notes what has moved the observed count.
func (s *step) noteMove() {
	if s.simulated() {
		return
	}
	if !s.rec.observed() { // a shadow has gone live: what it imagined limits nothing that runs
		s.rec.Events = nil
	}
	if s.current != s.rec.Replicas {
		s.noteOverruled()
		s.rec = s.rec.moved(s.current, s.floor(), s.now, s.in.Unsure)
		s.rec.SettledAt = s.now
	}
}

// moved is the record once another count runs. As far as it went towards the one that was served,
// that is a scale event, dated with the evaluation before the move was seen, which is the one that
// the HPA acted on. What happens between zero and the floor is no event: limits are computed from
// the floor.
//
// Unsure: others may have decided what the record does not show. Then all of a fall is an event,
// and a count above all that was served is as good a recommendation as one that is remembered, and
// was work.
func (r Record) moved(to, floor int32, now time.Duration, unsure bool) Record {
	r.Slept = to == 0 && r.Lowest == 0
	if unsure && to > r.Highest {
		r.History = r.History.AddHigh(now, to)
		r.LastActive, r.EverActive = now, true
	}
	change := max(min(to, r.Highest)-max(r.Replicas, floor), 0)
	if to < r.Replicas {
		reached := max(to, floor)
		if !unsure {
			reached = max(reached, r.Lowest)
		}
		change = min(reached-r.Replicas, 0)
	}
	r.Events = addEvent(r.Events, r.EvaluatedAt, change)
	r.Lowest, r.Highest = to, to
	return r
}

// noteSimulated records the event of a count that nobody observes: it moves as decided, at
// once and all the way.
func (s *step) noteSimulated(decided int32) {
	if !s.simulated() || s.as == PassThrough || decided == s.current {
		return
	}
	s.rec.Events = addEvent(s.rec.Events, s.now, max(decided, s.floor())-max(s.current, s.floor()))
}

// addEvent keeps events for the longest legal period, so that one may be lengthened and find
// them.
func addEvent(events []algorithm.Event, at time.Duration, change int32) []algorithm.Event {
	return algorithm.AddEvent(events, algorithm.Event{At: at, Change: change}, algorithm.MaxPeriod)
}

// overruledLimit is how long after it a count that somebody else has set still counts.
const overruledLimit = time.Hour

// noteOverruled remembers a move to a count that lies neither between the last count and
// what was decided since. One is a person's good right. The same one again and again is
// a manifest with replicas in it, or another controller: the two would go on for ever.
// What is more than ours may be what another metric of the same HPA asks for, or what the
// HPA remembers of us in a window of its own.
// Zero has a story of its own, and so has KEDA's waking from it.
func (s *step) noteOverruled() {
	from, to := s.rec.Replicas, s.current
	highest := max(from, s.rec.Highest)
	if asked := s.rec.History.Highs; len(s.obs.HPA.Opaque) > 0 && len(asked) > 0 {
		highest = max(highest, asked[0].Replicas)
	}
	ours := to >= min(from, s.rec.Lowest) && (to <= highest || s.obs.HPA.Others)
	if ours || s.in.Degraded || from == 0 && !s.obs.Native || to == 0 || s.as != Stabilised {
		return
	}
	last := s.rec.Overruled
	if last.To != to || s.now-last.At > overruledLimit {
		last = Overruled{To: to}
	}
	s.rec.Overruled = Overruled{To: to, Times: last.Times + 1, At: s.now}
}

// noteZero remembers whose zero a native workload's is, and says whether the HPA will
// wake it. The HPA tells by its condition ScaledToZero, which a write of its status that
// fails, or a new HPA of the same name, loses for ever; a zero that it went to after one
// was served is its own all the same.
func (s *step) noteZero() {
	if !s.obs.Native {
		return
	}
	slept := s.obs.Spec == 0 && (s.obs.HPA.ScaledToZero || s.rec.Slept)
	if slept != s.rec.Slept {
		s.rec.Slept, s.changed = slept, true
	}
	switch {
	case s.obs.Spec > 0 || s.obs.HPA.ScaledToZero || !s.obs.HPA.Disabled:
	case slept:
		s.d.Stranded = LostCondition
	default:
		s.d.Stranded = ForeignZero
	}
}
