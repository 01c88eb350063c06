// Package keystate tracks what one Dashpot pod knows about one stored record. With that
// knowledge the pod keeps deciding during a store outage, detects lost writes, and limits
// the effect of a wrong store clock.
//
// An Entry is a pure state machine. Each event is a method, and takes the pod's monotonic
// time as an argument. The methods work in place, because a record is too large to copy
// several times per request.
//
//	Event        Condition                          Sync                Pending
//	New                                             Empty               Unverified
//	Loaded       current record, not Dirty          Clean: adopt it
//	Loaded       any record, Dirty                  Dirty: merge it
//	Loaded       its age cannot be bounded          as above            + AgeUnknown
//	Loaded       behind the watermark, late reply   unchanged
//	Loaded       behind the watermark or missing    Dirty: merge it     + WritesLost
//	Loaded       Dirty for 10 s                     Dirty               + WritesLost
//	Interrupted  store error or refused request     unchanged           + Unverified
//	Stepped      offline                            Dirty               - handled, + Unverified
//	Stepped      stored                             Clean *             - handled, - Unverified
//	WrittenBack                                     Clean *             unchanged
//	Forgotten                                       Empty               none
//
// (*) unless a concurrent request has made a newer local step. "Handled" are the
// recoveries that were in the View on which the step ran.
package keystate

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Sync relates the local record to the stored one.
type Sync uint8

// The values of Sync.
const (
	Empty Sync = iota // there is no local record
	Clean             // the store has everything in the local record
	Dirty             // the local record has changes that the store lacks
)

// Recovery is a set of precautions for the next step. It stays pending until a step has
// taken them, because the request that detects a problem may not be the one that stores.
type Recovery uint8

// The members of Recovery.
const (
	// Unverified means that the record may omit responses. The step counts an unexplained
	// scale-up as a recommendation, and a long pause in requests as a metrics gap.
	Unverified Recovery = 1 << iota
	// WritesLost means that the store lacks what other pods knew. The step restarts the
	// scale-down window and the cooldown.
	WritesLost
	// AgeUnknown means that the stored record cannot be dated. The step restarts the
	// scale-down window and drops cached metric values.
	AgeUnknown
)

// Has reports whether the set contains a member.
func (r Recovery) Has(member Recovery) bool { return r&member != 0 }

// anchor dates a record on the pod's monotonic clock: it had this age at this time.
type anchor struct {
	at  time.Time
	age time.Duration
}

func (a anchor) maxAge(now time.Time) time.Duration { return now.Sub(a.at) + a.age }

// snapshot is the pod's own copy of a record.
type snapshot struct {
	anchor
	record decision.Record
}

// watermark identifies the newest record known to be in the store.
type watermark struct {
	anchor
	evaluatedAt time.Duration
	// confirmed separates late replies from lost writes: a load sent before it may
	// rightly return an older record.
	confirmed time.Time
}

func (w watermark) isSet() bool { return !w.at.IsZero() }

// Entry is the state of one key. It is not safe for concurrent use.
type Entry struct {
	local      snapshot
	stored     watermark
	sync       Sync
	dirtySince time.Time
	pending    Recovery
}

// New returns the entry of a key that this pod has not seen.
func New() Entry { return Entry{pending: Unverified} }

// Forgotten returns the entry of a key whose record this pod has just reset.
func Forgotten() Entry { return Entry{} }

// Sync reports how the local record relates to the stored one.
func (e *Entry) Sync() Sync { return e.sync }

// Pending returns the precautions that no step has taken yet.
func (e *Entry) Pending() Recovery { return e.pending }

// Interrupted notes that the store failed or a request was refused, so a response may
// be missing from the record.
func (e *Entry) Interrupted() { e.pending |= Unverified }

// Stepped notes the record that a step made from v, and updates v to it. Unless v is
// offline, the record has been stored.
func (e *Entry) Stepped(r *decision.Record, v *View, now time.Time) {
	superseded := e.sync == Dirty && e.local.record.EvaluatedAt > v.Record.EvaluatedAt
	switch {
	case v.Offline:
		e.local = snapshot{anchor{at: v.sent()}, *r}
		e.pending = e.pending&^v.Pending | Unverified
		if e.sync != Dirty {
			e.sync, e.dirtySince = Dirty, now
		}
	case superseded:
		e.setWatermark(r, v, now)
	default:
		e.setWatermark(r, v, now)
		e.local, e.sync = snapshot{anchor{at: v.sent()}, *r}, Clean
		e.pending &^= v.Pending | Unverified
	}
	*v = View{Record: *r, Now: v.Now, At: v.At, Latency: v.Latency, Offline: v.Offline}
}

// WrittenBack notes that the result of v.WriteBack has been stored.
func (e *Entry) WrittenBack(r *decision.Record, v *View, now time.Time) {
	if e.local.record.EvaluatedAt != v.Record.EvaluatedAt {
		return
	}
	e.setWatermark(r, v, now)
	e.local = snapshot{anchor{at: v.sent()}, *r}
	if e.sync == Dirty {
		e.sync = Clean
	}
}

// setWatermark counts the age from the evaluation. A write-back keeps EvaluatedAt, and a
// late reply with the record before it must not look younger than it is.
func (e *Entry) setWatermark(r *decision.Record, v *View, now time.Time) {
	e.stored = watermark{anchor{v.sent(), r.Clock - r.EvaluatedAt}, r.EvaluatedAt, now}
}

// Local sets v to the local record.
func (e *Entry) Local(v *View, now time.Time) {
	*v = View{}
	v.Record, v.Now, v.At = e.local.record, now, now
	if e.sync != Empty {
		v.Elapsed = e.local.maxAge(now)
	}
}

// Latest returns the local record on the store clock of an earlier view. It includes
// what concurrent requests have stored since, without another load.
func (e *Entry) Latest(earlier *View, now time.Time) (v View) {
	e.Local(&v, now)
	v.Now, v.Latency = earlier.Now.Add(now.Sub(earlier.At)), earlier.Latency
	v.Offline, v.Pending = earlier.Offline, earlier.Pending&Unverified
	// Offline, Now is the pod's clock and cannot be compared with the record's time.
	if age := v.Now.Sub(v.Record.Time); age >= 0 && !v.Offline {
		v.Elapsed = min(v.Elapsed, age)
	}
	return v
}
