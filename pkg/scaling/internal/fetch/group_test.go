package fetch

import (
	"testing"
	"testing/synctest"
	"time"
)

// Otherwise deleted policies would leak entries.
func TestSlowServerEntriesExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := NewGroup[int](nil, time.Second)
		r.markSlow(flightTo("gone"))
		time.Sleep(15*time.Minute - time.Nanosecond)
		r.markSlow(flightTo("other"))
		if !r.isSlow(flightTo("gone")) {
			t.Error("a slow server is forgotten too early")
		}
		time.Sleep(time.Nanosecond)
		r.markSlow(flightTo("other"))
		if r.isSlow(flightTo("gone")) || len(r.slow) != 1 {
			t.Errorf("slow servers %v; want the other only", r.slow)
		}
	})
}

// flightTo is a read of one server that is under way.
func flightTo(server string) *Flight[int] {
	return &Flight[int]{servers: []string{server}, done: make(chan struct{})}
}

func TestFinishedReadOfSlowServerIsUsed(t *testing.T) {
	r := NewGroup[int](nil, time.Second)
	f := flightTo("a")
	r.markSlow(f)
	if r.Wait(t.Context(), f, false) {
		t.Error("a slow server was waited for")
	}
	close(f.done)
	if !r.Wait(t.Context(), f, false) {
		t.Error("what has landed was not taken")
	}
}
