package scaling

import (
	"cmp"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Union returns r with all that other remembers and r does not. Both are of one key and of one
// moment, whatever their clocks show. No window and no cooldown ends earlier by it, and what a
// rate policy has allowed counts once.
func (r Record) Union(other Record) Record {
	if !other.Seeded { // it is without a past
		return r
	}
	earlier, later := other.shifted(r.Clock-other.Clock), r
	if earlier.looksLater(later) {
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
	if len(earlier.Readings) > 0 && cmp.Or(cmp.Compare(earlier.newsAt(), later.newsAt()), cmp.Compare(earlier.ReadAt, later.ReadAt)) > 0 {
		u.Readings, u.ReadAt, u.GoodAt, u.FailingSince = earlier.Readings, earlier.ReadAt, earlier.GoodAt, earlier.FailingSince
		u.Recommended = earlier.Recommended
	}
	u.SeenSince = max(later.SeenSince, earlier.SeenSince) // the time without sight that ended last
	u.SettledAt = max(later.SettledAt, earlier.SettledAt)
	switch cmp.Compare(earlier.EvaluatedAt, later.EvaluatedAt) { // it is what was answered last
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

// newsAt is when the readings were made or, where all of them have failed, since when they do. Who
// has read nothing for a while says nothing against who has read meanwhile.
func (r Record) newsAt() time.Duration {
	read := func(reading Reading) bool { return !reading.Failed() }
	if len(r.Readings) == 0 || slices.ContainsFunc(r.Readings, read) {
		return r.ReadAt
	}
	return r.FailingSince
}

// looksLater reports whether a record's count is newer than that of another on the same clock. An
// evaluation may be later and its view of the cluster older. Of counts that nobody observes, the
// later one may be of a replica that did not know the other: only more is news.
func (r Record) looksLater(other Record) bool {
	later := cmp.Or(cmp.Compare(r.Sight.Revision, other.Sight.Revision), cmp.Compare(r.EvaluatedAt, other.EvaluatedAt)) > 0
	return later && (r.observed() || r.Served > other.Served)
}

// upTo is the record once it knows of a later count, but for what the later record has noted since
// this one was made. Where 20 ran and the later one has 14 and +4 since, 10 ran in between: 20 to 10
// is what this one notes.
func (r Record) upTo(later Record) (known Record, since []algorithm.Event) {
	if !r.observed() {
		if later.observed() { // a shadow has gone live: what it imagined limits nothing that runs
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
	if r.Replicas == 0 { // the one up to which it wakes is not known here, and all of it is no event
		floor = to
	}
	if to != r.Replicas {
		r = r.moved(to, floor, later.Clock, true)
		r.Replicas = to
	}
	return r, later.Events[first:]
}

// shifted is the record on a clock that is ahead of its own.
func (r Record) shifted(by time.Duration) Record {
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
	if r.observed() {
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
