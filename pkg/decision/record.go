package decision

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// RecordVersion is the version of the stored format.
const RecordVersion = 1

// ErrNewerRecord is returned for a record that a later release wrote.
var ErrNewerRecord = errors.New("record was written by a newer release")

// Record is the scaling state of one key. Copies share slices, which must not be modified.
//
// All times except Time are on the record's own monotonic clock, which starts at 0, so
// that a wall clock jump cannot expire a window.
type Record struct {
	// Time is the store's clock when the record was made. The record's age counts from it.
	Time time.Time `json:"time"`
	// Clock is the record's own clock at that moment.
	Clock time.Duration `json:"clock"`
	// UID is the object's UID, or empty if unknown.
	UID string `json:"uid,omitempty"`
	// Seeded is true once the record has been initialized.
	Seeded bool `json:"seeded,omitempty"`

	// Readings has one entry per trigger.
	Readings []Reading `json:"readings,omitempty"`
	// ReadAt is when the triggers were last read, with or without success.
	ReadAt time.Duration `json:"readAt,omitempty"`
	// GoodAt is when all triggers were last read successfully.
	GoodAt time.Duration `json:"goodAt,omitempty"`

	// FailingSince is the first of the consecutive failed reads. It is meaningful if Failing.
	FailingSince time.Duration `json:"failingSince,omitempty"`
	// SeenSince is when the last gap in polling or metrics ended.
	SeenSince time.Duration `json:"seenSince,omitempty"`

	// Recommended is the last recommendation, before windows and limits.
	Recommended int32             `json:"recommended,omitempty"`
	History     algorithm.History `json:"history"`
	Events      []algorithm.Event `json:"events,omitempty"`

	// LastActive is when a trigger was last active. It is meaningful if EverActive.
	LastActive time.Duration `json:"lastActive,omitempty"`
	EverActive bool          `json:"everActive,omitempty"`
	// Active is the activity in the last response.
	Active bool `json:"active,omitempty"`

	// Served is the count last decided, Replicas the count last observed, at
	// EvaluatedAt. Lowest and Highest are the extremes of what was decided since the
	// observed count last changed: the HPA may act on any of them.
	Served      int32         `json:"served,omitempty"`
	Lowest      int32         `json:"lowest,omitempty"`
	Highest     int32         `json:"highest,omitempty"`
	Replicas    int32         `json:"replicas,omitempty"`
	EvaluatedAt time.Duration `json:"evaluatedAt,omitempty"`
	// Sight identifies the observation that Replicas came from, or a later one.
	Sight Sight `json:"sight,omitzero"`
	// SettledAt is when the observed count last changed, or scale to zero was last disallowed.
	// A stalled scale-down is timed from it.
	SettledAt time.Duration `json:"settledAt,omitempty"`
	// Progress tracks the HPA's scale-down, for a companion trigger.
	Progress Progress `json:"progress,omitzero"`
	// Overruled tracks a count that another client sets against the decisions.
	Overruled Overruled `json:"overruled,omitzero"`
	// Skipped is the span that the last write-back covered. It is not shifted with the clock,
	// because other pods compare it with the times of their own writes.
	Skipped Skipped `json:"skipped,omitzero"`
	// Slept is true if the workload is at zero because its plain HPA scaled it there.
	Slept bool `json:"slept,omitempty"`
}

// Skipped is the span from a stored evaluation to the one that was written back over it.
// Any evaluation stored in between has been lost.
type Skipped struct {
	After  time.Duration `json:"after"`
	Before time.Duration `json:"before"`
}

// Sight is the revision and time of an observation of the scale target.
type Sight struct {
	Revision uint64        `json:"revision"`
	At       time.Duration `json:"at"`
}

// Overruled is a count that another client has set, how many times in a row, and when last.
type Overruled struct {
	To    int32         `json:"to"`
	Times int           `json:"times"`
	At    time.Duration `json:"at"`
}

// Reading is the cached result of a trigger's last read.
type Reading struct {
	// Query is the ReadingID of the trigger. The reading is valid for no other.
	Query string  `json:"query"`
	Value float64 `json:"value"`
	// Spec is the spec.replicas from which a count was computed.
	Spec int32 `json:"spec,omitempty"`
	// Activity and Target are set if the source reported them.
	Activity Activity        `json:"activity,omitempty"`
	Target   algorithm.Milli `json:"target,omitempty"`
	// At is when Value was read; a failure after it leaves both in place.
	At time.Duration `json:"at"`
	// Note is the source's remark about Value.
	Note string `json:"note,omitempty"`
	// Known is false until a value was read.
	Known bool `json:"known,omitempty"`
	// Error is why the last attempt failed, empty if it did not.
	Error string `json:"error,omitempty"`
}

// Observed reports whether Replicas was observed, not simulated in shadow mode or open loop.
func (r Record) Observed() bool { return r.Sight != (Sight{}) }

// Failed reports whether the last attempt to read failed.
func (r Reading) Failed() bool { return r.Error != "" || !r.Known }

// Failing reports whether the last read of any trigger failed.
func (r Record) Failing() bool { return slices.ContainsFunc(r.Readings, Reading.Failed) }

// Restarted returns the record with its scale-down window and cooldown starting now, at
// this replica count. It is the safe replacement for state that was lost.
func (r Record) Restarted(now time.Duration, replicas int32) Record {
	r = r.windowRestarted(now, replicas)
	r.LastActive, r.EverActive = now, true
	return r
}

type storedRecord struct {
	V int `json:"v"`
	Record
}

// MarshalRecord encodes a record for a store.
func MarshalRecord(r Record) ([]byte, error) {
	data, err := json.Marshal(storedRecord{RecordVersion, r})
	if err != nil {
		return nil, fmt.Errorf("encode record: %w", err)
	}
	return data, nil
}

// UnmarshalRecord decodes what MarshalRecord wrote, in this release or an older
// one. A newer layout is ErrNewerRecord.
func UnmarshalRecord(data []byte) (Record, error) {
	var stored storedRecord
	err := json.Unmarshal(data, &stored)
	if stored.V <= RecordVersion && err != nil {
		// A newer format may change field types, so decoding can stop before it reaches the version.
		stored.V = versionOf(data)
	}
	switch {
	case stored.V > RecordVersion:
		return Record{}, fmt.Errorf("%w: layout %d, this release knows %d", ErrNewerRecord, stored.V, RecordVersion)
	case err != nil:
		return Record{}, fmt.Errorf("decode record: %w", err)
	}
	return stored.Record, nil
}

// versionOf returns the version of an undecodable record, or 0.
func versionOf(data []byte) int {
	var layout struct {
		V int `json:"v"`
	}
	if err := json.Unmarshal(data, &layout); err != nil {
		return 0
	}
	return layout.V
}

// windowRestarted ends a gap: count becomes a new recommendation in the scale-down window only.
func (r Record) windowRestarted(now time.Duration, count int32) Record {
	r.SeenSince = now
	if count > 0 {
		r.History = r.History.AddHigh(now, count)
	}
	return r
}

// Cleared returns a seeded record with no history. It keeps the clock, so that other pods
// do not mistake the reset for lost writes.
func (r Record) Cleared(now time.Time) Record {
	return Record{
		Time: now, Clock: r.Clock, EvaluatedAt: r.Clock, UID: r.UID, Seeded: true,
		Replicas: r.Replicas, Served: r.Replicas, Lowest: r.Replicas, Highest: r.Replicas, Sight: r.Sight,
		SettledAt: r.Clock,
	}
}

// lastEvent returns the time of the latest scale event, or 0.
func lastEvent(r Record) time.Duration {
	if len(r.Events) == 0 {
		return 0
	}
	return r.Events[len(r.Events)-1].At
}
