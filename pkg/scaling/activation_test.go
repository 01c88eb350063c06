package scaling

import (
	"testing"
	"testing/synctest"
	"time"
)

// The read outlasts Options.Patience, and each value expires before the next poll.
func TestSlowSourceActivatesWithRarePolls(t *testing.T) {
	for name, c := range map[string]struct {
		takes, polls time.Duration
		want         bool
	}{
		"quick":                       {100 * time.Millisecond, 2 * time.Minute, true},
		"slow":                        {1400 * time.Millisecond, 2 * time.Minute, true},
		"slow, and polled often":      {2500 * time.Millisecond, 30 * time.Second, true},
		"slower than a call may take": {2500 * time.Millisecond, 2 * time.Minute, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(0)
				r.paced(c.takes)
				r.source.set("a", 1000, false)
				var d Decision
				for range 3 {
					asked := time.Now()
					d = r.Evaluate(t.Context(), request("a"))
					if waited := time.Since(asked); waited > 1500*time.Millisecond {
						t.Errorf("waited for %v", waited)
					}
					time.Sleep(c.polls)
				}
				if d.Active != c.want || (d.Err == nil) != c.want {
					t.Errorf("active %v, %v; want %v", d.Active, d.Err, c.want)
				}
			})
		})
	}
}

func TestRequestWaitsForReadOnlyToAvoidError(t *testing.T) {
	for _, c := range []struct {
		replicas  int32
		readSince time.Duration
		want      bool
	}{
		{0, 45 * time.Second, false},
		{0, 45*time.Second + 1, true},
		{1, time.Hour, false}, // which is held
	} {
		v := evaluation{subject: subject{policy: request("a").Policy, obs: Observation{Spec: c.replicas}}}
		v.Record.Readings = make([]Reading, 1)
		v.Record.Clock, v.Record.ReadAt, v.Elapsed = 100*time.Hour, 101*time.Hour-c.readSince, time.Hour
		if got := v.readRequired(); got != c.want {
			t.Errorf("%d replicas, read %v ago: %v", c.replicas, c.readSince, got)
		}
	}
}

func TestPastActivityDoesNotActivate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(0)
		r.source.set("a", 10, false)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 2)
		time.Sleep(20 * time.Minute) // KEDA is away
		r.source.set("a", 0, false)
		if d := r.Evaluate(t.Context(), request("a")); d.Active {
			t.Errorf("woken to %d: %s", d.Replicas, d.Why())
		}
	})
}

func TestLongerCooldownDoesNotActivate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, req := newRig(3), request("a")
		r.source.set("a", 15, false)
		wantReplicas(t, r.Evaluate(t.Context(), req), 3)
		r.source.set("a", 0, false)
		var d Decision
		for range 40 {
			time.Sleep(15 * time.Second)
			d = r.Evaluate(t.Context(), req)
			follow(r, d)
		}
		if d.Active || r.observer.obs.Spec != 0 {
			t.Fatalf("not asleep: %s", d.Why())
		}
		req.Policy.Cooldown = time.Hour
		if d := r.Evaluate(t.Context(), req); d.Active {
			t.Errorf("woken to %d: %s", d.Replicas, d.Why())
		}
		r.source.set("a", 5, false)
		time.Sleep(req.Policy.Interval)
		if d := r.Evaluate(t.Context(), req); !d.Active {
			t.Errorf("not woken by work: %s", d.Why())
		}
	})
}

func TestSlowSourceActivatesWithoutCachedValue(t *testing.T) {
	for name, c := range map[string]struct {
		before time.Duration // another replica answered so long ago; 0: nobody ever
		slow   bool
	}{"a new policy": {}, "a new policy on a server known to be slow": {slow: true}, "a replica that has never seen it": {before: 5 * time.Minute}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(0)
				r.source.set("a", 0, false)
				if c.before > 0 {
					r.replica().Evaluate(t.Context(), request("a"))
					time.Sleep(c.before)
				}
				r.paced(800 * time.Millisecond)
				if c.slow {
					other := request("a")
					other.Ref.Name = "other"
					r.source.set("a", 0, true)
					r.Evaluate(t.Context(), other)
				}
				r.source.set("a", 50, false)
				if d := r.Evaluate(t.Context(), request("a")); d.Err != nil || !d.Active {
					t.Errorf("not woken: active %v, %v", d.Active, d.Err)
				}
				time.Sleep(5 * time.Second)
			})
		})
	}
}

// KEDA retries at once after an error, and round robin sends the retry to another pod.
func TestSlowSourceActivatesThroughAnotherPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(0)
		r.source.set("a", 50, false)
		r.paced(2 * time.Second)
		first := r.Evaluator
		r.paced(2 * time.Second)
		for range 3 {
			if d := first.Evaluate(t.Context(), request("a")); d.Err == nil {
				t.Errorf("answered before anything was read: %s", d.Why())
			}
			if d := r.Evaluate(t.Context(), request("a")); d.Err != nil || !d.Active {
				t.Errorf("not woken: active %v, %v", d.Active, d.Err)
			}
			time.Sleep(2 * time.Minute)
		}
	})
}

// A second load would double the store's traffic while a source hangs.
func TestHoldLoadsRecordOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(8)
		r.source.set("a", 50, false)
		r.paced(2 * time.Second)
		r.Evaluate(t.Context(), request("a"))
		var loads int
		r.store.set(func() { loads = r.store.loads }) // the read goes on
		if loads != 1 {
			t.Errorf("%d loads", loads)
		}
		time.Sleep(5 * time.Second)
	})
}
