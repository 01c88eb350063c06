package scenario

import (
	"math"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/test/e2e/cluster"
)

// Timeout ends a wait that will never succeed. It is far above what a loaded machine needs.
const Timeout = 2 * time.Minute

// RedisTimeout is a flag that keeps a loaded machine from looking like a Redis outage.
const RedisTimeout = "--redis-timeout=500ms"

// Eventually repeats a check until it returns nil, and fails the test after [Timeout].
func Eventually(t *testing.T, check func() error) {
	t.Helper()
	for deadline := time.Now().Add(Timeout); ; time.Sleep(500 * time.Millisecond) {
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("after %v: %v", Timeout, err)
		}
	}
}

// CheckRate checks that steps followed a scaling policy of one step per period. start is a
// time before the first step was possible, and sync is the HPA controller's period.
//
// Load delays steps and their observation. So the lower bound counts from start, where a
// delay cannot violate it, and the upper bound applies only to the shortest gap.
func CheckRate(t *testing.T, steps cluster.History, start time.Time, period, sync time.Duration) {
	t.Helper()
	shortest := time.Duration(math.MaxInt64)
	for i := 1; i < len(steps); i++ {
		shortest = min(shortest, steps[i].At.Sub(steps[i-1].At))
		if got, want := steps[i].At.Sub(start), time.Duration(i)*period; got < want {
			t.Errorf("%d replicas after %v, want at least %v: %s", steps[i].Replicas, got, want, steps)
		}
	}
	if limit := period + max(period, 2*sync); shortest >= limit {
		t.Errorf("every step took %v or more, want one per %v: %s", limit, period, steps)
	}
}
