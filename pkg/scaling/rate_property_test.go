package scaling

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// flappingStore is one replica's way to the store of all.
type flappingStore struct {
	Store
	away atomic.Bool
}

func (s *flappingStore) Load(ctx context.Context, key Key) (*Loaded, error) {
	if s.away.Load() {
		return nil, errors.New("away")
	}
	return s.Store.Load(ctx, key)
}

func (s *flappingStore) Swap(ctx context.Context, key Key, before Version, next Record, ttl time.Duration) (bool, error) {
	if s.away.Load() {
		return false, errors.New("away")
	}
	return s.Store.Swap(ctx, key, before, next, ttl)
}

// Three pods serve in turn and lose Redis or the API server at random. Scale-down never
// exceeds 4 pods per minute, and resumes within a minute and a poll once Redis is stable.
func TestRateLimitsHoldWhileRedisFlaps(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rapid.SyncTest(t, func(t *rapid.T) {
			falls, cutOff := rapid.Bool().Draw(t, "work falls"), rapid.Bool().Draw(t, "one does not see the cluster")
			cutOff = cutOff && falls
			r := newRig(40)
			req := request("a")
			b := req.Policy.Behavior
			b.ScaleDown.Window = 0
			slowly := []algorithm.RatePolicy{{Type: algorithm.PodsPolicy, Value: 4, Period: time.Minute}}
			b.ScaleDown.Policies, b.ScaleUp.Policies = slowly, slowly
			b.ScaleDown.Tolerance, b.ScaleUp.Tolerance = 0, 0
			r.source.set("a", 200, false)
			stores, replicas := [3]*flappingStore{}, [3]*Evaluator{}
			for i := range replicas {
				stores[i] = &flappingStore{Store: r.store}
				replicas[i] = NewEvaluator(Options{Source: r.source, Store: stores[i], Observer: r.observer})
				if cutOff && i == 2 {
					replicas[i] = r.besides()
				}
				replicas[i].Evaluate(t.Context(), req)
			}
			began, wish, healthy := time.Now(), int32(40), 0
			var moves []algorithm.Event
			var log []string
			for range rapid.IntRange(3, 60).Draw(t, "requests") {
				more := rapid.SampledFrom([]int32{0, 0, 2, 10}).Draw(t, "work for more")
				if falls {
					more = -more
				}
				wish = min(max(wish+more, 1), 90)
				r.source.set("a", float64(5*wish), false)
				i := rapid.IntRange(0, 2).Draw(t, "replica")
				away := rapid.IntRange(0, 5).Draw(t, "away if 5") == 5
				stores[i].away.Store(away)
				if healthy++; away {
					healthy = 0
				}
				d, now, before := replicas[i].Evaluate(t.Context(), req), time.Since(began), r.observer.obs.Spec
				log = append(log, fmt.Sprintf("%v, %d run, replica %d, away %v: %s", now, before, i, away, d.Why()))
				// A move is dated with the evaluation that was acted on: now, or that of 5 s ago.
				allowed := func(now time.Duration) int32 {
					return algorithm.Limit(before, wish, algorithm.Bounds{Min: 1, Max: 100}, *b, moves, now).Replicas
				}
				if least := min(allowed(now), allowed(now-6*time.Second), before); d.Replicas < least {
					t.Fatalf("%d replicas, want %d at least\n%s", d.Replicas, least, strings.Join(log, "\n"))
				}
				if late := allowed(now - 15*time.Second); !cutOff && healthy > 3 && d.Replicas == before && late != before {
					t.Fatalf("still %d replicas, want %d\n%s", before, late, strings.Join(log, "\n"))
				}
				moves = algorithm.AddEvent(moves, algorithm.Event{At: now, Change: d.Replicas - before}, time.Hour)
				time.Sleep(time.Second)
				r.observer.replicas(d.Replicas)
				time.Sleep(4 * time.Second)
			}
		})
	})
}
