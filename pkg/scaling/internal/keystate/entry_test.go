package keystate

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

var epoch = time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)

// withEntry runs a test on a new entry, with a simulated clock.
func withEntry(t *testing.T, test func(e *Entry)) {
	t.Helper()
	synctest.Test(t, func(*testing.T) { test(new(New())) })
}

func evaluatedAt(clock time.Duration) decision.Record {
	return decision.Record{Time: time.Now(), Seeded: true, Clock: clock, EvaluatedAt: clock}
}

// found is the reply of a store whose clock is ahead.
func found(r decision.Record, ahead time.Duration) *Reply {
	return &Reply{Record: &r, Now: time.Now().Add(ahead)}
}

// used is a view that an event must overwrite completely.
func used() View {
	return View{evaluatedAt(time.Hour), time.Hour, epoch, epoch, time.Hour, Unverified | WritesLost | AgeUnknown, true, true, true}
}

func load(e *Entry, reply *Reply, sent time.Time) View {
	v := used()
	e.Loaded(Reply{reply.Record, reply.Now, sent}, &v, time.Now())
	return v
}

func local(e *Entry) View {
	v := used()
	e.Local(&v, time.Now())
	return v
}

func offline(e *Entry) View {
	v := local(e)
	v.GoOffline()
	e.Interrupted()
	return v
}

// Follows the table in the package comment, at one event per second.
func TestTransitions(t *testing.T) {
	withEntry(t, func(e *Entry) {
		var v View
		stored := evaluatedAt(time.Second)
		reload := func() { v = load(e, found(stored, 0), time.Now()) }
		step := func() {
			next := evaluatedAt(v.Clock() + 1)
			if e.Stepped(&next, &v, time.Now()); !v.Offline {
				stored = next
			}
		}
		for i, c := range []struct {
			name    string
			event   func()
			sync    Sync
			pending Recovery
		}{
			{"new", func() {}, Empty, Unverified},
			{"load of an old record", func() { v = load(e, found(stored, time.Hour), time.Now()) }, Clean, Unverified | AgeUnknown},
			{"step stored", step, Clean, 0},
			{"late reply", func() { load(e, &Reply{}, time.Now().Add(-time.Minute)) }, Clean, 0},
			{"store error", func() { v = offline(e) }, Clean, Unverified},
			{"step offline", step, Dirty, Unverified},
			{"load while dirty", reload, Dirty, Unverified},
			{"load after a long outage", func() { time.Sleep(maxDirty); reload() }, Dirty, Unverified | WritesLost},
			{"write-back", func() { stored = v.WriteBack(&stored); e.WrittenBack(&stored, &v, time.Now()) }, Clean, Unverified | WritesLost},
			{"step stored", func() { reload(); step() }, Clean, 0},
			{"record missing", func() { load(e, &Reply{}, time.Now()) }, Dirty, WritesLost},
			{"forgotten", func() { *e = Forgotten() }, Empty, 0},
		} {
			time.Sleep(time.Second)
			if c.event(); e.Sync() != c.sync || e.Pending() != c.pending {
				t.Errorf("event %d, %s: sync %d, pending %03b; want %d, %03b", i, c.name, e.Sync(), e.Pending(), c.sync, c.pending)
			}
		}
	})
}

func TestLatencyCountsTowardAge(t *testing.T) {
	withEntry(t, func(e *Entry) {
		r := evaluatedAt(time.Second)
		e.Stepped(&r, &View{At: time.Now(), Latency: 2 * time.Second}, time.Now())
		if own, store := local(e).Elapsed, load(e, found(r, time.Hour), time.Now()).Elapsed; own != 2*time.Second || store != own {
			t.Errorf("age %v locally and %v after a load, want 2s", own, store)
		}
	})
}
