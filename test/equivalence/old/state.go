package scaling

import "time"

// state is a record at one moment, ready to be stepped.
type state struct {
	record  Record
	version Version
	now     time.Time // the store's clock
	elapsed time.Duration
	blind   bool
	unsaved bool
	// lost: the store has forgotten what this process, at least, remembers.
	lost bool
	// unsure: others may have decided what neither the record nor this process knows.
	unsure bool
	// adrift: the store's clock is behind the record, so its age is unknown.
	adrift   bool
	degraded bool
	// at is this process's clock at that moment, latency how much later that is, at
	// most, than the moment at which the store's clock was read.
	at      time.Time
	latency time.Duration
	failed  failure
}

// readAt is this process's clock when the store's was read, or a little before.
func (st *state) readAt() time.Time { return st.at.Add(-st.latency) }

// dated reports whether it is known how old the record is.
func (st *state) dated() bool { return !st.blind && !st.lost && !st.adrift }

// answers reports whether the readings on file are what the policy asks for, of whatever age.
func (st *state) answers(q *question) bool {
	r := &st.record
	if !st.dated() || len(r.Readings) != len(q.policy.Triggers) {
		return false
	}
	for i, t := range q.policy.Triggers {
		if !r.Readings[i].serves(t, q.obs.Spec) {
			return false
		}
	}
	return true
}

// outdated reports whether the readings on file are too old for the policy, or answer other
// questions than it asks.
func (st *state) outdated(q *question) bool {
	age := st.record.Clock + st.elapsed - st.record.ReadAt
	return !st.answers(q) || age >= q.policy.Interval && (!q.leavesReading() || age > q.policy.staleLimit())
}

// wantsReading reports whether this process should read: once an interval, all of them
// together, but for those that fail to. Another's failure says nothing of this one.
func (st *state) wantsReading(q *question) bool {
	if st.failed.lately(st.at, q.policy.Interval) {
		return !st.answers(q)
	}
	return st.outdated(q) || anyFailed(st.record.Readings) && !q.leavesReading()
}

// readByOthers reports whether another process has read since this one fails to: then it is this
// one that cannot reach the source, and the readings on file are no worse for it.
func (st *state) readByOthers(p *Policy) bool {
	age := st.record.Clock + st.elapsed - st.record.GoodAt
	return st.failed.lately(st.at, p.othersLimit()) && st.dated() && !anyFailed(st.record.Readings) &&
		st.record.GoodAt > st.failed.goodAt && age <= p.othersLimit()
}

// pass brings a state up to this moment.
func (st *state) pass() {
	now := time.Now()
	passed := now.Sub(st.at)
	st.elapsed += passed
	st.now, st.at = st.now.Add(passed), now
}

// unite adds to the record of a moment what this process remembers of it. The later clock
// counts: by it a record that is older still shows as one.
func (st *state) unite(mine Record) {
	theirs := advance(st.record, st.elapsed, st.now)
	theirs = theirs.shifted(max(0, mine.Clock-theirs.Clock))
	if st.blind || st.adrift { // What is of unknown age looks new now. So its readings would hide this process's,
		theirs.Readings, theirs.ReadAt = nil, mine.ReadAt-1
		theirs.EverActive = theirs.EverActive && mine.Replicas > 0 // and its work would wake what sleeps.
	}
	st.record, st.elapsed, st.unsaved = theirs.Union(mine), 0, true
}

// failure is this process's last read, if it failed.
type failure struct {
	// at is this process's clock; zero if the read did not fail.
	at time.Time
	// goodAt was the record's at the first failure in a row: a later one is another process's.
	goodAt time.Duration
}

// lately reports whether the read failed less than a time ago.
func (f failure) lately(now time.Time, limit time.Duration) bool {
	return !f.at.IsZero() && now.Sub(f.at) < limit
}
