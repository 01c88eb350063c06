package scaling

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// settled is a rig at 1 replica whose two processes have both stored a record.
func settled(t *testing.T) (r *rig, other *Evaluator) {
	t.Helper()
	r = newRig(1)
	other = r.replica()
	r.source.set("a", 5, false)
	for range 14 { // longer than the window of a minute
		for _, e := range []*Evaluator{r.Evaluator, other} {
			wantReplicas(t, e.Evaluate(t.Context(), request("a")), 1)
			time.Sleep(5 * time.Second)
		}
	}
	return r, other
}

func TestUnexplainedScaleUpIsHeldIfUnverified(t *testing.T) {
	for name, test := range map[string]struct {
		rise func(t *testing.T, r *rig, other *Evaluator) *Evaluator // returns the process that is asked next
		want int32
	}{
		"another replica's, while the store was away": {func(t *testing.T, r *rig, other *Evaluator) *Evaluator {
			t.Helper()
			r.store.set(func() { r.store.err = errors.New("away") })
			wantReplicas(t, r.Evaluate(t.Context(), request("a")), 1)
			r.source.set("a", 100, false)
			time.Sleep(5 * time.Second)
			wantReplicas(t, other.Evaluate(t.Context(), request("a")), 20)
			r.store.set(func() { r.store.err = nil })
			return r.Evaluator
		}, 20},
		"another replica's, while the store was read only": {func(t *testing.T, r *rig, other *Evaluator) *Evaluator {
			t.Helper()
			r.store.set(func() { r.store.readOnly = true })
			r.Evaluate(t.Context(), request("a"))
			r.source.set("a", 100, false)
			time.Sleep(5 * time.Second)
			wantReplicas(t, other.Evaluate(t.Context(), request("a")), 20)
			r.observer.replicas(20)
			r.source.set("a", 0, false)
			time.Sleep(5 * time.Second)
			wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
			r.store.set(func() { r.store.readOnly = false })
			return r.Evaluator
		}, 20},
		"lost in a failover, after a restart": {func(t *testing.T, r *rig, _ *Evaluator) *Evaluator {
			t.Helper()
			key := r.key(t)
			old := r.store.data[key]
			r.source.set("a", 100, false)
			time.Sleep(5 * time.Second)
			wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
			r.store.set(func() { r.store.data[key] = old })
			return r.replica()
		}, 20},
		"lost in two failovers to one record": {func(t *testing.T, r *rig, _ *Evaluator) *Evaluator {
			t.Helper()
			key := r.key(t)
			old := r.store.data[key]
			r.source.set("a", 100, false)
			time.Sleep(5 * time.Second)
			wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
			r.observer.replicas(20)
			for range 2 {
				time.Sleep(time.Second)
				r.store.set(func() { r.store.data[key] = old })
				wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
			}
			r.store.set(func() { r.store.data[key] = old })
			return r.Evaluator
		}, 20},
		// The HPA of a ScaledObject takes the largest of all its metrics: what another one
		// asks for is not ours to hold.
		"another trigger's, which all who are asked have seen come": {func(t *testing.T, r *rig, _ *Evaluator) *Evaluator {
			t.Helper()
			return r.Evaluator
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, other := settled(t)
				next := test.rise(t, r, other)
				r.observer.replicas(20)
				r.source.set("a", 0, false)
				time.Sleep(5 * time.Second)
				wantReplicas(t, next.Evaluate(t.Context(), request("a")), test.want)
				time.Sleep(50 * time.Second)
				wantReplicas(t, next.Evaluate(t.Context(), request("a")), test.want)
			})
		})
	}
}

// key is that of the only record.
func (r *rig) key(t *testing.T) Key {
	t.Helper()
	r.store.mu.Lock()
	defer r.store.mu.Unlock()
	if len(r.store.data) != 1 {
		t.Fatalf("%d records, want 1", len(r.store.data))
	}
	for key := range r.store.data {
		return key
	}
	return Key{}
}

func TestLossOfUnknownAgeRestartsCooldown(t *testing.T) {
	const cooldown = 10 * time.Minute
	for _, age := range []time.Duration{30 * time.Second, 70 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(1)
			other, patient := r.replica(), request("a")
			patient.Policy.Cooldown = cooldown
			quiet := func(long time.Duration) {
				for end := time.Now().Add(long); time.Now().Before(end); time.Sleep(5 * time.Second) {
					r.Evaluate(t.Context(), patient)
				}
			}
			r.source.set("a", 5, false)
			r.Evaluate(t.Context(), patient)
			r.source.set("a", 0, false)
			quiet(9*time.Minute - age)
			key := r.key(t)
			old := r.store.data[key]
			quiet(age)
			r.source.set("a", 5, false)
			other.Evaluate(t.Context(), patient)
			worked := time.Now()
			r.source.set("a", 0, false)
			r.store.set(func() { r.store.data[key] = old })
			for time.Sleep(5 * time.Second); r.Evaluate(t.Context(), patient).Active; time.Sleep(5 * time.Second) {
			}
			if slept := time.Since(worked); slept < cooldown {
				t.Errorf("a record of %v: asleep %v after work, within the cooldown of %v", age, slept, cooldown)
			}
		})
	}
}

func TestScaleUpAfterForgetIsNotHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(10)
		r.source.set("a", 500, false)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 100)
		r.source.set("a", 5, false)
		if n, err := r.Forget(t.Context(), "shop", "a"); n != 1 || err != nil {
			t.Fatal(n, err)
		}
		r.observer.replicas(100)
		time.Sleep(5 * time.Second)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 1)
	})
}

// hangsUp is a store that has no answer for a caller who has gone, as every real one.
type hangsUp struct{ Store }

func (h hangsUp) Load(ctx context.Context, key Key) (*Loaded, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return h.Store.Load(ctx, key)
}

func (h hangsUp) Swap(ctx context.Context, key Key, version Version, next Record, ttl time.Duration) (bool, error) {
	swapped, err := h.Store.Swap(ctx, key, version, next, ttl)
	if gone := ctx.Err(); gone != nil {
		return false, gone
	}
	return swapped, err
}

func TestCanceledRequestIsNotStoreOutage(t *testing.T) {
	for name, hangUp := range map[string]func(r *rig, cancel func()){
		"at once":            func(_ *rig, cancel func()) { cancel() },
		"while it is stored": func(r *rig, cancel func()) { r.store.before = cancel },
		"never":              func(*rig, func()) {},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, _ := settled(t)
				r.Evaluator = NewEvaluator(Options{Source: r.source, Store: hangsUp{r.store}, Observer: r.observer})
				wantReplicas(t, r.Evaluate(t.Context(), request("a")), 1)
				time.Sleep(time.Minute)
				wantReplicas(t, r.Evaluate(t.Context(), request("a")), 1)
				time.Sleep(4 * time.Second)
				r.observer.replicas(2) // which is stored, by the caller itself
				ctx, cancel := context.WithCancel(t.Context())
				hangUp(r, cancel)
				r.Answer(ctx, request("a"))
				cancel()
				r.observer.replicas(20) // another trigger's
				r.Evaluate(t.Context(), request("a"))
				time.Sleep(5 * time.Second)
				wantReplicas(t, r.Evaluate(t.Context(), request("a")), 1)
			})
		})
	}
}

// The deadline is the server's own, so KEDA still gets the response.
func TestDeadlineDuringSwapKeepsDecision(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _ := settled(t)
		r.Evaluator = NewEvaluator(Options{Source: r.source, Store: hangsUp{r.store}, Observer: r.observer})
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 1)
		time.Sleep(4 * time.Second)
		r.observer.replicas(2) // which is stored, by the caller itself
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		r.store.before = func() { time.Sleep(3 * time.Second) }
		d := r.Evaluate(ctx, request("a"))
		if !d.Degraded || d.Replicas != 2 {
			t.Errorf("%d replicas, degraded %v, %v; want 2 that only this process remembers", d.Replicas, d.Degraded, d.Err)
		}
	})
}

func TestDeadlineDuringReloadIsNotStoreOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(0)
		r.source.set("a", 0, true)
		store := r.late()
		store.meanwhile = func() error {
			store.set(func() {
				store.meanwhile = func() error {
					time.Sleep(time.Second)
					return context.DeadlineExceeded
				}
			})
			return nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if d := r.Evaluate(ctx, request("a")); d.Degraded || !errors.Is(d.Err, context.DeadlineExceeded) {
			t.Errorf("degraded %v, %v", d.Degraded, d.Err)
		}
		time.Sleep(3 * time.Second) // the read is given up
	})
}
