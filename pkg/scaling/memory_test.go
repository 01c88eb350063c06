package scaling

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/registry"
)

func TestIdleKeysAreEvicted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		r.memory.policies = registry.New(1, 0)
		r.Evaluate(t.Context(), request("a"))
		for _, c := range []struct {
			sleep time.Duration
			kept  int
		}{{time.Hour, 1}, {sweepEvery - 1, 1}, {1, 0}} {
			time.Sleep(c.sleep)
			err := r.memory.admit(registry.Name{Record: "new"}, 1)
			if len(r.memory.keys) != c.kept || (err == nil) != (c.kept == 0) {
				t.Errorf("%v later: %d keys, want %d; admission: %v", c.sleep, len(r.memory.keys), c.kept, err)
			}
		}
	})
}

func stepped(m *memory, key Key, r *Record, offline bool) {
	m.update(key, func(s *slot, now time.Time) { s.Stepped(r, &keystate.View{At: now, Offline: offline}, now) })
}

func local(m *memory, key Key) (v keystate.View) {
	m.update(key, func(s *slot, now time.Time) { s.Local(&v, now) })
	return v
}

func (r *rig) verified(key Key) bool { return !r.memory.keys[key].Pending().Has(keystate.Unverified) }

func TestDecisionsAreSweptAndSorted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMemory(20, 0, time.Hour)
		for i := range 20 {
			m.decided(&Decision{Key: Key{Record: fmt.Sprintf("%02d", (7*i)%20)}}, 1, &Decision{})
		}
		var names []string
		for _, d := range m.decisions(time.Hour) {
			names = append(names, d.Key.Record)
		}
		if len(names) != 20 || !slices.IsSorted(names) {
			t.Errorf("decisions %v, want 20, sorted", names)
		}
		time.Sleep(2 * time.Hour)
		m.decided(&Decision{Key: Key{Record: "new"}}, 1, &Decision{})
		if got := m.decisions(time.Hour); len(got) != 1 {
			t.Errorf("%d decisions after 2 hours, want the new one", len(got))
		}
	})
}

func TestForgetDropsTheLocalRecord(t *testing.T) {
	m := newMemory(1, 0, time.Hour)
	stepped(m, Key{}, &Record{Seeded: true}, false)
	if m.forget(Key{}); local(m, Key{}).Record.Seeded {
		t.Error("the record is still there")
	}
}

func TestReadsContinueAfterOutageOfSkewedStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(0)
		r.store.skew = 10 * time.Minute
		r.source.set("a", 0, false)
		r.Evaluate(t.Context(), request("a"))
		time.Sleep(30 * time.Second)
		r.store.err = errors.New("connection refused")
		r.source.set("a", 30, false)
		if d := r.Evaluate(t.Context(), request("a")); !d.Active || d.Replicas == 0 {
			t.Errorf("30 jobs, and %d replicas, active %v: %s", d.Replicas, d.Active, d.Why())
		}
	})
}

func TestValuesOfAnotherPolicyAreReadAgain(t *testing.T) {
	q := subject{policy: request("a").Policy}
	reading := Reading{Query: "jobs at a", Known: true}
	for n, want := range map[int]bool{0: true, 1: false, 2: true} {
		st := state{View: keystate.View{Record: Record{Readings: slices.Repeat([]Reading{reading}, n)}}}
		if got := st.shouldRead(&q); got != want {
			t.Errorf("%d readings for one trigger: wants a reading: %v", n, got)
		}
	}
}

func TestCallbackGetsPreviousDecision(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(8)
		var told []string
		r.onDecision = func(before, d *Decision) {
			told = append(told, fmt.Sprintf("%s %d %q → %d", d.Key.Name, before.Replicas, before.Mode, d.Replicas))
		}
		ask := func(name string, length float64) {
			r.source.set(name, length, false)
			time.Sleep(5 * time.Second)
			r.Evaluate(t.Context(), request(name))
		}
		ask("a", 40)
		ask("b", 60)
		ask("a", 75)
		time.Sleep(time.Hour + sweepEvery)
		ask("a", 50)
		want := []string{`a 0 "" → 8`, `b 0 "" → 12`, `a 8 "stabilised" → 15`, `a 0 "" → 10`}
		if fmt.Sprint(told) != fmt.Sprint(want) {
			t.Errorf("told\n%q, want\n%q", told, want)
		}
	})
}

func TestCurrentDecisionsOmitIdlePolicies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(8)
		names := func(decisions []Decision) (list []string) {
			for _, d := range decisions {
				list = append(list, d.Key.Name)
			}
			return list
		}
		for _, name := range []string{"gone", "b", "c", "a"} {
			r.source.set(name, 40, false)
			r.Evaluate(t.Context(), request(name))
			time.Sleep(time.Second)
		}
		time.Sleep(10*time.Minute - 4*time.Second)
		if got := fmt.Sprint(names(r.Current()), names(r.Decisions())); got != "[a b c gone] [a b c gone]" {
			t.Errorf("after ten minutes %s", got)
		}
		time.Sleep(time.Nanosecond)
		if got := fmt.Sprint(names(r.Current()), names(r.Decisions())); got != "[a b c] [a b c gone]" {
			t.Errorf("after more %s", got)
		}
	})
}

func TestMemoryShrinksAfterEviction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const many = 20_000
		m := newMemory(many, 0, time.Hour)
		empty := heap()
		for i := range many {
			key := Key{Record: fmt.Sprint(i)}
			local(m, key)
			m.decided(&Decision{Key: key}, 1, &Decision{})
		}
		full := heap()
		time.Sleep(time.Hour + sweepEvery)
		m.decided(&Decision{Key: Key{Record: "new"}}, 1, &Decision{})
		if left := heap() - empty; left > (full-empty)/50 {
			t.Errorf("%d of %d bytes are left", left, full-empty)
		}
		runtime.KeepAlive(m)
	})
}

// heap is how many bytes are alive.
func heap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
