package scaling

import (
	"errors"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// askAfter waits, and asks a replica where there is so much work.
func (r *rig) askAfter(t *testing.T, wait time.Duration, e *Evaluator, req Request, work float64) Decision {
	t.Helper()
	time.Sleep(wait)
	r.source.set("a", work, false)
	return e.Evaluate(t.Context(), req)
}

func TestWriteBackStoresOfflineStateOnce(t *testing.T) {
	for _, readOnly := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(1), request("a")
			r.source.set("a", 5, false)
			r.Evaluate(t.Context(), req)
			ttl := r.store.ttl
			r.store.set(func() {
				if r.store.readOnly = readOnly; !readOnly {
					r.store.err = errors.New("away")
				}
			})
			time.Sleep(10 * time.Second)
			r.source.set("a", 100, false)
			wantReplicas(t, r.Evaluate(t.Context(), req), 20)
			decided := time.Now()
			time.Sleep(20 * time.Second)
			r.store.set(func() { r.store.readOnly, r.store.err, r.store.ttl = false, nil, 0 })
			time.Sleep(writeBackEvery)
			synctest.Wait()
			loaded, _ := r.store.Load(t.Context(), Key{Ref: req.Ref, Target: "apps/Deployment/worker", Record: req.Policy.Record})
			saved := loaded.Record
			if saved.Served != 20 || saved.Clock-saved.EvaluatedAt != saved.Time.Sub(decided) || r.store.ttl != ttl-saved.Time.Sub(decided) {
				t.Errorf("read only %v: saved %d of %v before, for %v; want 20 of %v, for %v",
					readOnly, saved.Served, saved.Clock-saved.EvaluatedAt, r.store.ttl, saved.Time.Sub(decided), ttl)
			}
			loads, swaps := r.store.asked()
			time.Sleep(time.Minute)
			synctest.Wait()
			if l, s := r.store.asked(); l != loads || s != swaps {
				t.Errorf("read only %v: %d loads and %d swaps after all was saved", readOnly, l-loads, s-swaps)
			}
		})
	}
}

func TestWriteBackStopsWhenRecordExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(1)
		r.store.set(func() { r.store.err = errors.New("away") })
		for range 2 {
			r.Evaluate(t.Context(), request("a"))
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		loads, _ := r.store.asked()
		if loads != 62 { // two questions, and one attempt a second for both
			t.Errorf("%d loads in a minute, want 62", loads)
		}
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		loads, _ = r.store.asked()
		time.Sleep(time.Minute)
		synctest.Wait()
		if l, _ := r.store.asked(); l != loads {
			t.Errorf("%d loads in a minute, two hours after anybody asked", l-loads)
		}
	})
}

func TestWriteBackKeepsConcurrentDecision(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(1), request("a")
		r.source.set("a", 50, false)
		lateOnce(r, func() { r.Evaluate(t.Context(), req) })
		r.store.set(func() {
			r.store.before = func() {
				time.Sleep(10 * time.Second)
				r.source.set("a", 100, false)
				lateOnce(r, func() { wantReplicas(t, r.Evaluate(t.Context(), req), 20) })
			}
		})
		time.Sleep(20 * time.Second)
		synctest.Wait()
		loaded, _ := r.store.Load(t.Context(), Key{Ref: req.Ref, Target: "apps/Deployment/worker", Record: req.Policy.Record})
		if loaded.Record == nil || loaded.Record.Served != 20 {
			t.Errorf("saved %+v, want 20 served", loaded.Record)
		}
	})
}

func TestWriteBackKeepsNewerValues(t *testing.T) {
	for name, skew := range map[string]time.Duration{"older than a process that has just started believes": 0, "of a clock that went back": -10 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(0), request("a")
			p := *req.Policy
			p.Interval, req.Policy = 5*time.Minute, &p
			r.Evaluate(t.Context(), req)
			started := r.replica()
			if skew != 0 {
				started = r.Evaluator
			}
			time.Sleep(6 * time.Minute)
			r.source.set("a", 50, false)
			lateOnce(r, func() { started.Evaluate(t.Context(), req) })
			r.store.set(func() { r.store.skew = skew })
			time.Sleep(3 * time.Second)
			if d := r.replica().Evaluate(t.Context(), req); d.Recommended != 10 || r.source.count("a") != 2 {
				t.Errorf("%s: %d recommended after %d reads; want 10, 2: %s", name, d.Recommended, r.source.count("a"), d.Why())
			}
		})
	}
}

func TestWriteBackRoundEndsAfterFiveFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(1)
		r.store.set(func() { r.store.err = errors.New("away") })
		const policies = 20
		for i := range policies {
			r.Evaluate(t.Context(), request(string(rune('a'+i))))
		}
		before, _ := r.store.asked()
		time.Sleep(writeBackEvery)
		synctest.Wait()
		if after, _ := r.store.asked(); after != before+5 {
			t.Errorf("%d attempts, want 5", after-before)
		}
		r.store.set(func() {
			r.store.err = nil
			r.store.before = func() { r.store.set(func() { r.store.readOnly = true }) }
			r.store.after = func() { r.store.set(func() { r.store.readOnly = false }) }
		})
		time.Sleep(writeBackEvery)
		synctest.Wait()
		if _, saved := r.store.asked(); saved != policies-1 {
			t.Errorf("%d saved in a round in which one swap failed, want %d", saved, policies-1)
		}
	})
}

func TestWriteBackDoesNotReactivate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(1), request("a")
		store := &flappingStore{Store: r.store}
		alone := NewEvaluator(Options{Source: r.source, Store: store, Observer: r.observer})
		alone.Evaluate(t.Context(), req)
		r.Evaluate(t.Context(), req)
		time.Sleep(40 * time.Second)
		store.away.Store(true)
		for d := (Decision{Active: true}); d.Active; d = r.Evaluate(t.Context(), req) {
			time.Sleep(10 * time.Second)
			wantReplicas(t, alone.Evaluate(t.Context(), req), 1)
			time.Sleep(5 * time.Second)
		}
		r.observer.replicas(0)
		store.away.Store(false)
		time.Sleep(5 * time.Second)
		if d := r.Evaluate(t.Context(), req); d.Active {
			t.Errorf("woken without work: %s", d.Why())
		}
	})
}

func TestWriteBackOfFinishedJobDoesNotReactivate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(0), request("a")
		policy := *req.Policy
		policy.Cooldown, req.Policy = 5*time.Minute, &policy
		store := &flappingStore{Store: r.store}
		alone := NewEvaluator(Options{Source: r.source, Store: store, Observer: r.observer})
		ask := func(e *Evaluator, work float64, active bool) {
			t.Helper()
			time.Sleep(15 * time.Second)
			r.source.set("a", work, false)
			d := e.Evaluate(t.Context(), req)
			if d.Active != active {
				t.Errorf("active %v: %s", d.Active, d.Why())
			}
			r.observer.replicas(d.Replicas)
		}
		ask(alone, 0, false)
		ask(r.Evaluator, 0, false)
		store.away.Store(true)
		ask(alone, 5, true)
		ask(r.Evaluator, 0, false)
		r.observer.replicas(0)
		store.away.Store(false)
		ask(r.Evaluator, 0, false)
		ask(alone, 0, false)
	})
}

func TestWriteBackOfNewPodDoesNotReactivate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(1), request("a")
		r.Evaluate(t.Context(), req)
		store := &flappingStore{Store: r.store}
		started := NewEvaluator(Options{Source: r.source, Store: store, Observer: r.observer})
		store.away.Store(true)
		time.Sleep(30 * time.Second)
		wantReplicas(t, started.Evaluate(t.Context(), req), 1)
		for d := (Decision{Active: true}); d.Active; d = r.Evaluate(t.Context(), req) {
			time.Sleep(30 * time.Second)
		}
		r.observer.replicas(0)
		time.Sleep(70 * time.Second)
		store.away.Store(false)
		time.Sleep(2 * writeBackEvery)
		if d := r.Evaluate(t.Context(), req); d.Active {
			t.Errorf("woken without work: %s", d.Why())
		}
	})
}

func TestWriteBackDoesNotHideLostWrites(t *testing.T) {
	for name, survives := range map[string]bool{"one write is lost": true, "all is lost": false} {
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(20), request("a")
			other := r.replica()
			ask := func(e *Evaluator, work float64, after time.Duration) Decision {
				return r.askAfter(t, after, e, req, work)
			}
			before := map[Key]Loaded{}
			if survives {
				ask(r.Evaluator, 100, 0)
				ask(other, 0, 15*time.Second)
				ask(r.Evaluator, 0, 15*time.Second)
				before = maps.Clone(r.store.data)
			}
			wantReplicas(t, ask(other, 100, 15*time.Second), 20)
			r.store.set(func() { r.store.err = errors.New("failing over") })
			wantReplicas(t, ask(r.Evaluator, 0, 5*time.Second), 20)
			r.store.set(func() { r.store.data, r.store.err = before, nil })
			if d := ask(other, 0, 15*time.Second); d.Replicas != 20 || !d.Active {
				t.Errorf("%s: %d, active %v, 20 s after work for 20: %s", name, d.Replicas, d.Active, d.Why())
			}
		})
	}
}

func TestIdleKeysAreEvictedDuringLongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(1)
		r.store.set(func() { r.store.readOnly = true })
		for _, name := range []string{"a", "b", "c"} {
			r.Evaluate(t.Context(), request(name))
		}
		time.Sleep(24 * time.Hour)
		synctest.Wait()
		r.Evaluate(t.Context(), request("d")) // has the others looked at
		if n := len(r.memory.keys); n != 1 {
			t.Errorf("%d are remembered, want the last one", n)
		}
	})
}

func TestWriteBackOverOldSnapshotIgnoresOldActivity(t *testing.T) {
	for _, asleep := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(20), request("a")
			other := r.replica()
			ask := func(e *Evaluator, work float64, after time.Duration) Decision {
				d := r.askAfter(t, after, e, req, work)
				r.store.set(func() { r.store.err = nil })
				return d
			}
			before, then := 100.0, 0.0 // the dump is of work, and there is none now
			if !asleep {
				before, then = then, before
			}
			for range 12 {
				ask(r.Evaluator, before, 10*time.Second)
				ask(other, before, 10*time.Second)
			}
			dump := maps.Clone(r.store.data)
			for range 12 {
				ask(r.Evaluator, then, 10*time.Second)
				ask(other, then, 10*time.Second)
			}
			if asleep {
				r.observer.replicas(0)
				ask(r.Evaluator, 0, 10*time.Second)
				ask(other, 0, 10*time.Second)
			}
			r.store.set(func() { r.store.data, r.store.err = dump, errors.New("starting") })
			ask(r.Evaluator, 0, 2*time.Second)
			if d := ask(other, 0, 15*time.Second); d.Active == asleep || !asleep && d.Replicas != 20 {
				t.Errorf("asleep %v: then %d, active %v: %s", asleep, d.Replicas, d.Active, d.Why())
			}
		})
	}
}

func TestOldSnapshotDoesNotChangeOpenLoopDecision(t *testing.T) {
	for _, test := range []struct{ before, now float64 }{{10, 100}, {100, 0}} {
		synctest.Test(t, func(t *testing.T) {
			r, req := newRig(0), request("a")
			r.observer.obs = Observation{Target: "apps/Deployment/worker", OpenLoop: true, ToZero: true, Bounds: algorithm.Bounds{Min: 0, Max: 100}}
			ask := func(work float64) (d Decision) {
				for range 60 { // 10 minutes
					time.Sleep(10 * time.Second)
					r.source.set("a", work, false)
					d = r.Evaluate(t.Context(), req)
				}
				return d
			}
			ask(test.before)
			dump := maps.Clone(r.store.data)
			want := ask(test.now)
			r.store.set(func() { r.store.data = dump })
			time.Sleep(10 * time.Second)
			if d := r.Evaluate(t.Context(), req); d.Replicas != want.Replicas || d.Active != want.Active {
				t.Errorf("%d, active %v; want %d, %v: %s", d.Replicas, d.Active, want.Replicas, want.Active, d.Why())
			}
		})
	}
}
