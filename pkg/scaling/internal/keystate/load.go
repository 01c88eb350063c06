package keystate

import (
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

const (
	// maxTrustedAge is the highest age accepted for a record without a watermark. A
	// higher one could come from a jump of the store's clock.
	maxTrustedAge = time.Minute
	// maxDirty separates one slow reply from an outage in which other pods have
	// also decided offline.
	maxDirty = 10 * time.Second
)

// Reply is the store's response to a load.
type Reply struct {
	// Record is nil if the store has none.
	Record *decision.Record
	// Now is the store's clock.
	Now time.Time
	// Sent is the pod's clock before the request, so that latency cannot shorten an age.
	Sent time.Time
}

// Loaded applies a reply and sets v to the record that the next step should use.
func (e *Entry) Loaded(reply Reply, v *View, now time.Time) {
	*v = View{}
	v.Now, v.At, v.Latency = reply.Now, now, now.Sub(reply.Sent)
	lost := e.stored.isSet() && reply.Sent.After(e.stored.confirmed) && lacks(reply.Record, e.stored.evaluatedAt)
	if reply.Record == nil {
		e.missing(lost, v)
	} else {
		e.found(reply, lost, v)
	}
	if lost || e.sync == Dirty && now.Sub(e.dirtySince) >= maxDirty {
		e.sync, e.dirtySince = Dirty, now
		e.pending |= WritesLost
	}
	v.Dirty = e.sync == Dirty
	v.Pending |= e.pending &^ AgeUnknown // that one applies to the watermark's record only
}

// missing continues from the local record.
func (e *Entry) missing(lost bool, v *View) {
	if e.sync != Empty {
		v.Record, v.Elapsed = e.local.record, e.local.maxAge(v.At)
	}
	if lost { // without a watermark, the same loss is not detected twice
		e.local, e.stored = snapshot{anchor{v.At, v.Elapsed}, v.Record}, watermark{}
	}
}

// found adopts the stored record, or merges it with the local one.
func (e *Entry) found(reply Reply, lost bool, v *View) {
	stored := reply.Record
	v.Record = *stored
	e.date(v)
	if !v.ageKnown() {
		dropScaleUps(&v.Record)
	}
	if lost || stored.EvaluatedAt >= e.stored.evaluatedAt {
		e.stored.anchor, e.stored.evaluatedAt = anchor{reply.Sent, v.Elapsed}, stored.EvaluatedAt
		e.pending = e.pending&^AgeUnknown | v.Pending&AgeUnknown
	}
	if lost && !stored.Observed() { // in open loop the last response stands for the current replicas
		r, local := &v.Record, &e.local.record
		r.Served, r.Replicas, r.Lowest, r.Highest = local.Served, local.Replicas, local.Lowest, local.Highest
	}
	switch {
	case lost, e.sync == Dirty:
		v.merge(&e.local)
	case e.sync == Clean && stored.EvaluatedAt < e.local.record.EvaluatedAt:
		return // a late reply
	default:
		e.sync = Clean
	}
	e.local.anchor, e.local.record = anchor{reply.Sent, v.Elapsed}, v.Record
	e.stored.confirmed = v.At
}

// date sets the age of v's record: what the store's clock says, but no more than the
// pod's own clock allows.
func (e *Entry) date(v *View) {
	age, evaluatedAt := v.Now.Sub(v.Record.Time), v.Record.EvaluatedAt
	switch {
	case e.stored.isSet() && evaluatedAt >= e.stored.evaluatedAt:
		v.Elapsed, v.ClockBehind = min(max(age, 0), e.stored.maxAge(v.At)), age < 0
	case age >= 0 && age <= maxTrustedAge:
		v.Elapsed = age
	default:
		v.Pending |= AgeUnknown
	}
	if evaluatedAt == e.stored.evaluatedAt {
		v.Pending |= e.pending & AgeUnknown
	}
}

// lacks reports whether a stored record does not include an evaluation.
func lacks(r *decision.Record, evaluatedAt time.Duration) bool {
	return r == nil || r.EvaluatedAt < evaluatedAt || r.Skipped.After < evaluatedAt && evaluatedAt < r.Skipped.Before
}

// dropScaleUps removes past and pending scale-ups. In an undated record they look recent,
// and a scale-down policy would count from the lower replica count before them.
func dropScaleUps(r *decision.Record) {
	r.Highest = r.Replicas
	r.Events = slices.DeleteFunc(slices.Clone(r.Events), func(e algorithm.Event) bool { return e.Change > 0 })
}
