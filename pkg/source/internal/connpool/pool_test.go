package connpool

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestClosesOnlyIdleClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var open atomic.Int32
		p := New(time.Minute, func(string) (int32, error) { return open.Add(1), nil }, func(int32) { open.Add(-1) })
		for range 2 { // the second round reconnects
			_, first, _ := p.Acquire("a")
			_, second, _ := p.Acquire("a")
			for i, release := range []func(){first, second} {
				release()
				time.Sleep(2 * time.Minute)
				if got := int(open.Load()); got != 1-i {
					t.Errorf("%d open clients after %d of 2 releases", got, i+1)
				}
			}
		}
	})
}
