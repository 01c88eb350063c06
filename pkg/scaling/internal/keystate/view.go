package keystate

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// View is one request's copy of a record, ready for a step.
type View struct {
	Record decision.Record
	// Elapsed is the record's age at Now, which is the store's clock.
	Elapsed time.Duration
	Now     time.Time
	// At is the pod's clock at Now. The store read its clock at most Latency earlier.
	At      time.Time
	Latency time.Duration

	Pending Recovery
	// ClockBehind is true if the store's clock is earlier than the record.
	ClockBehind bool
	// Dirty is true if Record must be stored even if the step leaves it unchanged.
	Dirty bool
	// Offline is true if the store failed during this request. It forbids scale-down.
	Offline bool
}

// Fill sets the fields of a step's input that come from the stored state.
func (v *View) Fill(in *decision.Input) {
	in.Record, in.Now, in.Elapsed, in.Unsaved, in.Degraded = v.Record, v.Now, v.Elapsed, v.Dirty, v.Offline
	in.Unsure, in.Lost, in.Blind = v.Pending.Has(Unverified), v.Pending.Has(WritesLost), v.Pending.Has(AgeUnknown)
}

// Clock returns Now on the record's own clock.
func (v *View) Clock() time.Duration { return v.Record.Clock + v.Elapsed }

// Reliable reports whether the record is complete and its age is known.
func (v *View) Reliable() bool { return v.ageKnown() && !v.Pending.Has(WritesLost) }

func (v *View) ageKnown() bool { return !v.ClockBehind && !v.Pending.Has(AgeUnknown) }

func (v *View) sent() time.Time { return v.At.Add(-v.Latency) }

// Advance moves the view to a later time of the pod's clock.
func (v *View) Advance(now time.Time) {
	passed := now.Sub(v.At)
	v.Elapsed += passed
	v.Now, v.At = v.Now.Add(passed), now
}

// GoOffline notes that the store failed during this request.
func (v *View) GoOffline() {
	v.Offline = true
	v.Pending |= Unverified
}

// WriteBack returns the record that should replace stored, from which v was loaded.
// stored is nil if the store had no record.
func (v *View) WriteBack(stored *decision.Record) decision.Record {
	r := advance(v.Record, v.Elapsed, v.Now)
	// Other pods cannot see the loss once this record is stored, so it carries the recovery.
	inactive := stored != nil && !stored.Active && !v.Pending.Has(AgeUnknown)
	if v.Pending.Has(WritesLost) && r.Replicas > 0 && !inactive {
		r = r.Restarted(r.Clock, r.Replicas)
	}
	r.Skipped = decision.Skipped{Before: r.EvaluatedAt}
	if stored != nil {
		r.Skipped.After = stored.EvaluatedAt
	}
	return r
}

// merge adds the local record to the stored one in v. The later clock wins, so that
// older records still compare as older.
func (v *View) merge(s *snapshot) {
	local := advance(s.record, s.maxAge(v.At), v.Now)
	stored := advance(v.Record, v.Elapsed, v.Now)
	stored = stored.Shifted(max(0, local.Clock-stored.Clock))
	// An undated record looks new. Its metric values must not replace the local ones,
	// and its activity must not scale from zero.
	if !v.ageKnown() {
		stored.Readings, stored.ReadAt = nil, local.ReadAt-1
		stored.EverActive = stored.EverActive && local.Replicas > 0
	}
	v.Record, v.Elapsed = stored.Union(local), 0
}

func advance(r decision.Record, by time.Duration, now time.Time) decision.Record {
	r.Clock += by
	r.Time = now
	return r
}
