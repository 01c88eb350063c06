//go:build e2e

package bench

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"
)

// BenchmarkSoak runs three scalers on one Redis. For 18 minutes it replaces 2,000 ScaledObjects
// every two minutes and restarts the second or third scaler every minute. Once the triggers are
// evicted, the first scaler must be back at its initial size. Eviction takes 12 minutes, so -short
// checks only the responses and the key expiry.
func BenchmarkSoak(b *testing.B) {
	const (
		forgetAfter = 10 * time.Minute // the minimum
		spareMiB    = 2                // the Go runtime and maps keep some of their peak capacity
	)
	d := startRedis(b)
	launch := func() *server { return startScaler(b, thisCheckout, d.flag(), "--forget-after="+forgetAfter.String()) }
	scalers := []*server{launch(), launch(), launch()}
	batch, minutes := sized(1000), max(2, sized(18))
	objects := d.objects(b, batch*(minutes+1)+1)
	pollPermanent := func(int) error { return scalers[0].poll(objects[len(objects)-1]) }
	closedLoop(2000, callers, pollPermanent).check(b) // fills the connection pools
	footprintOf(b, scalers[0])                        // the first scrape allocates buffers
	before := footprintOf(b, scalers[0])

	for minute := range minutes {
		live := objects[minute*batch:][:2*batch]
		ctx, cancel := context.WithCancel(b.Context())
		for i, o := range live {
			_, err := scalers[i%3].StreamIsActive(ctx, o)
			check(b, err)
		}
		polls := openLoop(6*len(live), max(30, sized(200)), func(i int) error { return scalers[(i%len(live)+i/len(live))%3].poll(live[i%len(live)]) })
		cancel()
		polls.check(b)
		check(b, pollPermanent(0))
		scalers[1+minute%2].stop()
		scalers[1+minute%2] = launch()
	}
	loaded := footprintOf(b, scalers[0])
	keys := d.client.Keys(b.Context(), "dashpot:{*").Val()
	b.Logf("before: %+v; under load: %+v; %d Redis keys", before, loaded, len(keys))
	if loaded.series <= before.series || len(keys) < len(objects) {
		b.Errorf("want more metric series under load, and %d Redis keys", len(objects))
	}
	for _, key := range keys {
		if ttl := d.client.PTTL(b.Context(), key).Val(); ttl <= 0 || ttl > time.Hour+forgetAfter {
			b.Fatalf("%s has TTL %v, want an expiry within %v", key, ttl, time.Hour+forgetAfter)
		}
	}
	report(b, loaded.heapMiB, "loaded-heap-MiB")
	if testing.Short() {
		b.Log("-short: not waiting for eviction, so leaks are not checked")
		return
	}
	openLoop(int((forgetAfter + 2*time.Minute).Seconds()), 1, pollPermanent).check(b)
	after := footprintOf(b, scalers[0])
	b.Logf("after eviction: %+v", after)
	if after.goroutines > before.goroutines+4 || after.heapMiB > before.heapMiB+spareMiB || after.series != before.series {
		b.Error("the scaler leaks goroutines, heap or metric series; run with -pprof to inspect it")
	}
	report(b, after.heapMiB-before.heapMiB, "heap-growth-MiB")
}

type footprint struct {
	goroutines, series int
	heapMiB            float64
}

func footprintOf(b *testing.B, s *server) footprint {
	get(s.pprofURL + "heap?gc=1") // pooled objects survive one collection
	heap, err := get(s.pprofURL + "heap?gc=1&debug=1")
	check(b, err)
	metrics, err := get(s.httpURL + "/metrics")
	check(b, err)
	return footprint{
		goroutines: int(numberAfter(b, metrics, "go_goroutines ")),
		series:     strings.Count(metrics, "\ndashpot_policy_decided_replicas{"),
		heapMiB:    math.Round(numberAfter(b, heap, "# HeapAlloc = ")/(1<<20)*100) / 100,
	}
}
