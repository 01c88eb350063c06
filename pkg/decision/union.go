package decision

import (
	"cmp"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Union merges two records of the same key and moment, whose clocks may differ. It never
// shortens a window or a cooldown, and counts each scale event once.
func (r Record) Union(other Record) Record {
	if !other.Seeded { // nothing to merge
		return r
	}
	earlier, later := other.Shifted(r.Clock-other.Clock), r
	if earlier.hasNewerCount(later) {
		earlier, later = later, earlier
	}
	earlier, since := earlier.upTo(later)
	u := later
	u.Time, u.UID = r.Time, r.UID
	u.History = later.History.Merge(earlier.History)
	u.Events = append(algorithm.MergeEvents(earlier.Events, later.Events[:len(later.Events)-len(since)]), since...)
	if earlier.EverActive && (!later.EverActive || earlier.LastActive > later.LastActive) {
		u.LastActive, u.EverActive = earlier.LastActive, true
	}
	if len(earlier.Readings) > 0 && cmp.Or(cmp.Compare(earlier.readingsAt(), later.readingsAt()), cmp.Compare(earlier.ReadAt, later.ReadAt)) > 0 {
		u.Readings, u.ReadAt, u.GoodAt, u.FailingSince = earlier.Readings, earlier.ReadAt, earlier.GoodAt, earlier.FailingSince
		u.Recommended = earlier.Recommended
	}
	u.SeenSince = max(later.SeenSince, earlier.SeenSince) // the end of the latest gap
	u.SettledAt = max(later.SettledAt, earlier.SettledAt)
	switch cmp.Compare(earlier.EvaluatedAt, later.EvaluatedAt) { // the latest response wins
	case 0:
		u.Active = later.Active || earlier.Active
	case 1:
		u.Active = earlier.Active
	}
	u.EvaluatedAt = max(later.EvaluatedAt, earlier.EvaluatedAt)
	if earlier.Replicas == later.Replicas { // the HPA may act on what either served
		u.Lowest, u.Highest = min(later.Lowest, earlier.Lowest), max(later.Highest, earlier.Highest)
		u.Slept = later.Slept || earlier.Slept
	}
	if last := earlier.Overruled; last.Times > 0 && (later.Overruled.Times == 0 || last.At > later.Overruled.At) {
		u.Overruled = last
	}
	return u
}

// readingsAt returns when the triggers were read or, if all failed, when the failures
// began. That way one pod's repeated failures do not override another's successful read.
func (r Record) readingsAt() time.Duration {
	read := func(reading Reading) bool { return !reading.Failed() }
	if len(r.Readings) == 0 || slices.ContainsFunc(r.Readings, read) {
		return r.ReadAt
	}
	return r.FailingSince
}

// hasNewerCount compares two records on the same clock. The revision comes first, because
// a later evaluation may have an older view of the cluster. A simulated count must also be
// higher, because its pod may not have known the other.
func (r Record) hasNewerCount(other Record) bool {
	later := cmp.Or(cmp.Compare(r.Sight.Revision, other.Sight.Revision), cmp.Compare(r.EvaluatedAt, other.EvaluatedAt)) > 0
	return later && (r.Observed() || r.Served > other.Served)
}

// upTo advances r to the count before later's newer events, and returns those events. If r
// has 20, and later has 14 after an event of +4, r records a change from 20 to 10.
func (r Record) upTo(later Record) (known Record, since []algorithm.Event) {
	if !r.Observed() {
		if later.Observed() { // after shadow mode, simulated events must not limit real scaling
			r.Events = nil
		}
		return r, nil
	}
	first := len(later.Events)
	to := later.Replicas
	for first > 0 && later.Events[first-1].At >= r.EvaluatedAt {
		first--
		to -= later.Events[first].Change
	}
	floor := int32(1)
	if r.Replicas == 0 { // the floor is unknown here, so scaling from zero is no event
		floor = to
	}
	if to != r.Replicas {
		r = r.scaled(to, floor, later.Clock, true)
		r.Replicas = to
	}
	return r, later.Events[first:]
}

// Shifted returns the record with its clock and the times on it moved forward.
func (r Record) Shifted(by time.Duration) Record {
	r.Readings, r.Events = slices.Clone(r.Readings), slices.Clone(r.Events)
	for i := range r.Readings {
		r.Readings[i].At += by
	}
	for i := range r.Events {
		r.Events[i].At += by
	}
	r.History = algorithm.History{Highs: shiftSamples(r.History.Highs, by), Lows: shiftSamples(r.History.Lows, by)}
	for _, at := range []*time.Duration{
		&r.Clock, &r.ReadAt, &r.GoodAt, &r.FailingSince, &r.SeenSince, &r.LastActive, &r.EvaluatedAt, &r.Overruled.At, &r.SettledAt,
	} {
		*at += by
	}
	if r.Progress.Replicas > 0 {
		r.Progress.At += by
	}
	if r.Observed() {
		r.Sight.At += by
	}
	return r
}

func shiftSamples(samples []algorithm.Sample, by time.Duration) []algorithm.Sample {
	moved := slices.Clone(samples)
	for i := range moved {
		moved[i].At += by
	}
	return moved
}
