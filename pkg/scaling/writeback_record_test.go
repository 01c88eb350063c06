package scaling

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// The pod may stop right after it, and other pods cannot detect the loss from the record.
func TestWriteBackAfterLossRestartsWindowAndCooldown(t *testing.T) {
	type stored struct {
		age    time.Duration
		active bool
	}
	for _, test := range []struct {
		name    string
		running int32
		left    *stored // in the store; the last that this replica stored is of age 0
		kept    bool
	}{
		{"emptied", 20, nil, true},
		{"emptied, one runs", 1, nil, true},
		{"emptied, none runs", 0, nil, false},
		{"a failover loses 10 s", 20, &stored{10 * time.Second, true}, true},
		{"it was allowed to sleep 10 s ago", 1, &stored{10 * time.Second, false}, false},
		{"it was allowed to sleep nobody knows when", 1, &stored{10 * time.Minute, false}, true},
		{"nothing is lost", 20, &stored{0, true}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, key := newRig(test.running), Key{}
			quiet := func(at time.Duration) *Record {
				return &Record{Seeded: true, Time: time.Now().Add(at - time.Hour), Clock: at, EvaluatedAt: at, Replicas: test.running, Sight: Sight{Revision: 1, At: at}}
			}
			stepped(r.memory, key, quiet(time.Hour), false)
			skipped := Skipped{Before: time.Hour + time.Second}
			if test.left != nil {
				left := quiet(time.Hour - test.left.age)
				left.Active, skipped.After = test.left.active, left.EvaluatedAt
				r.store.data[key] = Loaded{Record: left, Version: "left"}
			}
			alone := quiet(skipped.Before)
			time.Sleep(time.Second)
			stepped(r.memory, key, alone, true)
			time.Sleep(time.Second)
			if err := r.writeBack.write(t.Context(), key, time.Hour); err != nil {
				t.Fatal(err)
			}
			const now = time.Hour + 2*time.Second
			saved := r.store.data[key].Record
			held := slices.Contains(saved.History.Highs, algorithm.Sample{At: now, Replicas: test.running})
			if worked := saved.EverActive && saved.LastActive == now; held != test.kept || worked != test.kept {
				t.Errorf("%s: count held %v, just active %v; want %v", test.name, held, worked, test.kept)
			}
			if saved.Skipped.After != skipped.After || saved.Skipped.Before < skipped.Before {
				t.Errorf("%s: skipped %+v, want %+v at least", test.name, saved.Skipped, skipped)
			}
			if st := local(r.memory, key); st.Record.Clock+st.Elapsed != now {
				t.Errorf("%s: the replica goes on from %v, want %v", test.name, st.Record.Clock+st.Elapsed, now)
			}
		})
	}
}

func TestLostWriteBackIsDetected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(20), request("a")
		r.askAfter(t, 0, r.Evaluator, req, 0)
		r.askAfter(t, 30*time.Second, r.Evaluator, req, 0)
		before := maps.Clone(r.store.data)
		lateOnce(r, func() { r.askAfter(t, 20*time.Second, r.Evaluator, req, 100) })
		time.Sleep(2 * writeBackEvery)
		r.store.set(func() { r.store.data = before })
		wantReplicas(t, r.askAfter(t, 15*time.Second, r.Evaluator, req, 0), 20)
	})
}

func TestForgetDuringWriteBackIsNotUndone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(1), request("a")
		r.askAfter(t, 0, r.Evaluator, req, 5)
		lateOnce(r, func() { wantReplicas(t, r.askAfter(t, 10*time.Second, r.Evaluator, req, 500), 100) })
		r.store.set(func() {
			r.store.after = func() {
				if _, err := r.Forget(t.Context(), "shop", "a"); err != nil {
					t.Error(err)
				}
			}
		})
		time.Sleep(2 * writeBackEvery)
		lateOnce(r, func() { wantReplicas(t, r.askAfter(t, 0, r.Evaluator, req, 5), 1) })
	})
}

// gatedStore asks before each load whether it fails.
type gatedStore struct {
	Store
	gate func(ctx context.Context) error
}

func (s gatedStore) Load(ctx context.Context, key Key) (*Loaded, error) {
	if err := s.gate(ctx); err != nil {
		return nil, err
	}
	return s.Store.Load(ctx, key)
}

// It must outlive the request, whose context gRPC cancels after the response.
func TestWriteBackRunsOncePerSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, begun := newRig(1), time.Now()
		var loads []time.Duration
		e := NewEvaluator(Options{Source: r.source, Observer: r.observer, Store: gatedStore{r.store, func(ctx context.Context) error {
			r.store.set(func() { loads = append(loads, time.Since(begun)) })
			return ctx.Err()
		}}})
		ask := func() {
			ctx, answered := context.WithCancel(t.Context())
			defer answered()
			e.Evaluate(ctx, request("a"))
		}
		const ms = time.Millisecond
		r.store.set(func() { r.store.err = errors.New("away") })
		ask()
		time.Sleep(1300 * ms)
		ask()
		time.Sleep(1200 * ms)
		r.store.set(func() { r.store.err = nil })
		time.Sleep(5 * time.Second) // all is saved, and nobody is at it any more
		lateOnce(r, ask)
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if want := []time.Duration{0, 1000 * ms, 1300 * ms, 2000 * ms, 3000 * ms, 7500 * ms, 8500 * ms}; !slices.Equal(loads, want) {
			t.Errorf("loads at %v, want %v", loads, want)
		}
	})
}

func TestWriteBackContinuesPastFailedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const round = "xxxx.xxxx.xxxxx"
		r, begun, tried := newRig(1), time.Now(), 0
		e := NewEvaluator(Options{Source: r.source, Observer: r.observer, Store: gatedStore{r.store, func(context.Context) error {
			if time.Since(begun) == writeBackEvery {
				if tried++; tried > len(round) || round[tried-1] == '.' {
					return nil
				}
			}
			return errors.New("away")
		}}})
		for i := range 20 {
			e.Evaluate(t.Context(), request(fmt.Sprint(i)))
		}
		time.Sleep(writeBackEvery)
		synctest.Wait()
		if _, saved := r.store.asked(); tried != len(round) || saved != 2 {
			t.Errorf("%d tried and %d saved, want %d and 2", tried, saved, len(round))
		}
	})
}

func TestWriteBackSkipsExpiringAndForgottenRecords(t *testing.T) {
	for _, test := range []struct {
		ttl, after time.Duration
		worth      bool
	}{
		{time.Minute, 59 * time.Second, true},
		{time.Minute, 59*time.Second + 1, false},
		{2 * time.Hour, time.Hour, true},
		{2 * time.Hour, time.Hour + 1, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newMemory(1, 0, time.Hour)
			stepped(m, Key{}, &Record{}, true)
			m.keys[Key{}].expires = time.Now().Add(test.ttl)
			time.Sleep(test.after)
			if _, worth := m.dirty()[Key{}]; worth != test.worth {
				t.Errorf("kept for %v, after %v: worth saving %v", test.ttl, test.after, worth)
			}
		})
	}
}

func TestCloseFlushesOfflineState(t *testing.T) {
	for _, recovers := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(4)
			r.store.readOnly = true
			r.source.set("a", 50, false)
			d := r.Evaluate(t.Context(), request("a"))
			time.Sleep(writeBackEvery * 3 / 2)
			r.store.set(func() { r.store.readOnly = !recovers })
			err := r.Close(t.Context())
			if saved := r.store.data[d.Key].Record; (err == nil) != recovers || recovers && saved.Served != 10 {
				t.Errorf("store recovers %v: saved %+v, error %v", recovers, saved, err)
			}
			before, _ := r.store.asked()
			time.Sleep(time.Minute)
			if after, _ := r.store.asked(); after != before {
				t.Errorf("%d loads after Close", after-before)
			}
		})
	}
}
