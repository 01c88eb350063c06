package recent

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestMap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := New[string, int](time.Minute)
		has := func(key string, want bool) {
			t.Helper()
			if _, ok := m.Get(key); ok != want {
				t.Errorf("%s is there: %v", key, ok)
			}
		}
		m.Put("asked for", 1)
		m.Put("put again", 1)
		m.Put("left alone", 1)
		has("nothing", false)
		for minute := range 4 {
			time.Sleep(time.Minute)
			has("asked for", true)
			m.Put("put again", minute)
		}
		has("left alone", false)
		if value, _ := m.Get("put again"); value != 3 {
			t.Errorf("the value is %d, want that which was put last, 3", value)
		}
		if n := m.Len(); n != 4 {
			t.Errorf("%d entries, want two in two generations", n)
		}
		time.Sleep(time.Minute - 1) // as long as it is kept at least
		has("asked for", true)
		time.Sleep(2 * time.Minute) // and at most
		has("asked for", false)
		has("put again", false)
		if n := m.Len(); n != 0 {
			t.Errorf("%d entries after a silence, want none", n)
		}
	})
}

func TestBudgetEvictsUnusedEntries(t *testing.T) {
	m := NewBounded[string, int](time.Hour, 2, func(key string) int { return len(key) })
	m.Put("a", 1)
	for _, key := range []string{"b", "c", "d", "e", "f"} {
		for i := range 5 { // overwriting costs nothing
			m.Put(key, i)
		}
		if value, ok := GetBytes(m, []byte("a")); !ok || value != 1 || m.Len() > 4 {
			t.Fatalf("after %s: a = %d, %v among %d entries; want 1 among at most 4", key, value, ok, m.Len())
		}
	}
	if _, ok := m.Get("b"); ok {
		t.Error("an unused entry was not evicted")
	}
}
