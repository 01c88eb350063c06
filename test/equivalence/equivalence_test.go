package equivalence

import (
	"flag"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/dashpot-project/dashpot/test/equivalence/after"
	"github.com/dashpot-project/dashpot/test/equivalence/before"
)

var sequences = flag.Uint64("sequences", 1000, "number of seeds")

func TestOldAndNewAgree(t *testing.T) {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	lines, repeated := 0, 0
	for seed := range *sequences {
		if seed%100 == 0 {
			runtime.GC()
		}
		var a, b []string
		// Requests that share a read wake together, and preemption can reorder them.
		for range 12 {
			synctest.Test(t, func(*testing.T) { a = before.Run(seed) })
			synctest.Test(t, func(*testing.T) { b = after.Run(seed) })
			if slices.Equal(a, b) {
				break
			}
			repeated++
		}
		for i := range max(len(a), len(b)) {
			if a[i] != b[i] {
				t.Fatalf("seed %d, line %d:\n%s\n%s", seed, i, a[i], b[i])
			}
		}
		lines += len(a)
	}
	t.Logf("%d sequences, %d lines, %d repeated", *sequences, lines, repeated)
}
