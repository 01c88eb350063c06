package scaling

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestFailedReadIsReportedToItsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(6)
		r.source.set("a", 30, false)
		want := func(when string, unread bool) {
			t.Helper()
			if a := r.Answer(t.Context(), request("a")); a.Unread != unread || a.Err != nil || !a.Active {
				t.Errorf("%s: got %+v, want Unread %t", when, a, unread)
			}
		}
		want("read", false)
		r.source.fail("a")
		time.Sleep(5 * time.Second)
		want("refused", true)
		want("on file", false)
		r.store.set(func() { r.store.err = errors.New("away") })
		time.Sleep(5 * time.Second)
		want("refused, and nothing can be filed", false)
	})
}

func TestOnFileRequestReadsOnlyOverdueValues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(1)
		onFile := request("a")
		onFile.OnFile = true
		for _, step := range []struct {
			after    time.Duration
			replicas int32
			reads    int
		}{{0, 1, 1}, {45 * time.Second, 1, 1}, {time.Second, 1, 2}, {5 * time.Second, 0, 3}} { // what is asleep may be woken by it
			time.Sleep(step.after)
			r.observer.replicas(step.replicas)
			r.Evaluate(t.Context(), onFile)
			if n := r.source.count("a"); n != step.reads {
				t.Errorf("%v later: %d reads, want %d", step.after, n, step.reads)
			}
		}
	})
}
