package scaling

import (
	"context"
	"time"
)

// saveEvery is how often what only this process knows is brought to the store. Other replicas are
// asked later than that, in most cases.
const saveEvery = time.Second

// saveSoon has what only this process knows of a key brought to the store as soon as that takes it.
// The next question would be too late: one replica reads work, wakes the workload, and gets no answer
// from the store in time. The other is asked next, reads none, knows of none, and would put to sleep
// what has just begun to work. ttl is that of the record.
func (e *Evaluator) saveSoon(ctx context.Context, key Key, ttl time.Duration) {
	if e.memory.toSave(key, ttl) {
		ctx = context.WithoutCancel(ctx)
		time.AfterFunc(saveEvery, func() { e.saveAll(ctx) })
	}
}

// saveAll goes on every second until all is saved.
func (e *Evaluator) saveAll(ctx context.Context) {
	unsaved := e.memory.unsaved()
	if len(unsaved) == 0 {
		return
	}
	failed := 0 // in a row
	for key, ttl := range unsaved {
		if e.save(ctx, key, ttl) == nil {
			failed = 0
			continue
		}
		if failed++; failed == 5 { // it would be no better with thousands of others
			break
		}
	}
	time.AfterFunc(saveEvery, func() { e.saveAll(ctx) })
}

// save unites what is in the store with what this process knows. What a step has to allow for, the
// next one of this process does all the same.
func (e *Evaluator) save(ctx context.Context, key Key, ttl time.Duration) error {
	asked := time.Now()
	loaded, err := e.records.Load(ctx, key)
	if err != nil {
		return err //nolint:wrapcheck // it is only looked at
	}
	var st state
	e.memory.loaded(key, loaded, asked, &st)
	record := advance(st.record, st.elapsed, st.now)
	// Who finds this record does not see that another one is gone. What is allowed to sleep stays so,
	// unless that is of nobody knows when.
	if st.lost && record.Replicas > 0 && (loaded.Record == nil || loaded.Record.Active || st.blind) {
		record = record.sighted(record.Clock, record.Replicas)
		record.LastActive, record.EverActive = record.Clock, true
	}
	record.Skipped = Skipped{Before: record.EvaluatedAt}
	if loaded.Record != nil {
		record.Skipped.After = loaded.Record.EvaluatedAt
	}
	swapped, err := e.records.Swap(ctx, key, st.version, record, ttl)
	if swapped {
		e.memory.saved(key, &record, &st)
	}
	return err //nolint:wrapcheck // it is only looked at
}

// toSave notes that a key is to be saved, and reports whether nobody is at it yet.
func (m *memory) toSave(key Key, ttl time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.saving
	m.saving = true
	now := time.Now()
	m.memo(key, now).saveUntil = now.Add(ttl)
	return !before
}

// unsaved are the keys of which this process knows more than the store, each with what is left of its
// record's ttl. If there is none, or it is forgotten, saving ends.
func (m *memory) unsaved() map[Key]time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	m.sweep(now)
	keys := map[Key]time.Duration{}
	for key, known := range m.known {
		if ttl := known.saveUntil.Sub(now); known.unsaved() && ttl >= saveEvery {
			keys[key] = ttl
		}
	}
	m.saving = len(keys) > 0
	return keys
}

// saved notes that the store has what this process knew in the state st.
func (m *memory) saved(key Key, r *Record, st *state) {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.memo(key, time.Now())
	if known.record.EvaluatedAt != st.record.EvaluatedAt { // it knows more by now
		return
	}
	known.record, known.seen, known.age, known.unsavedSince = *r, st.readAt(), 0, time.Time{}
	known.nowStored(r, st)
}
