package scaling

import (
	"errors"
	"reflect"
	"testing"
	"testing/synctest"
	"time"
)

func TestAnswerMatchesDecision(t *testing.T) {
	for name, c := range map[string]struct {
		running int32
		jobs    float64
		unseen  error
	}{
		"awake":      {4, 30, nil},
		"asleep":     {0, 0, nil},
		"unobserved": {4, 30, ErrUnobserved},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(c.running)
				r.source.set("a", c.jobs, false)
				r.observer.err = c.unseen
				d, got := r.Evaluate(t.Context(), request("a")), r.Answer(t.Context(), request("a"))
				if got.Value != d.Value || got.Active != d.Active || got.Active != (c.running > 0 && c.unseen == nil) || !errors.Is(got.Err, c.unseen) {
					t.Errorf("%+v; decided %v, active %v, %v", got, d.Value, d.Active, d.Err)
				}
			})
		})
	}
}

func TestForgetAffectsOneObject(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		versions := map[string]Version{}
		kept := func(name string) bool {
			key := request(name).key()
			before := versions[name]
			versions[name] = r.store.data[key].Version
			return versions[name] == before
		}
		neighbour := request("a")
		neighbour.Ref.Namespace = "other"
		for _, req := range []Request{request("a"), request("b"), neighbour} {
			r.Evaluate(t.Context(), req)
		}
		before := r.store.data[neighbour.key()].Version
		kept("a")
		kept("b")
		if n, err := r.Forget(t.Context(), "shop", "a"); n != 1 || err != nil {
			t.Errorf("forgot %d, %v; want 1", n, err)
		}
		if kept("a") || !kept("b") || r.store.data[neighbour.key()].Version != before {
			t.Error("not a alone was forgotten")
		}
	})
}

// key is where the record of a request is.
func (q Request) key() Key { return Key{Ref: q.Ref, Target: "apps/Deployment/worker"} }

// A cleared record must outlive other pods' copies of the one that it replaces.
func TestStoredAndClearedRecordTTLs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, idle := range []time.Duration{10 * time.Minute, 3 * time.Hour} {
			r := newRig(4)
			r.memory.idle = idle
			r.Evaluate(t.Context(), request("a"))
			if want := request("a").Policy.Retention() + idle; r.store.ttl != want {
				t.Errorf("with %v a record lives for %v, want %v", idle, r.store.ttl, want)
			}
			if _, err := r.Forget(t.Context(), "shop", "a"); err != nil {
				t.Fatal(err)
			}
			if want := max(time.Hour, idle+time.Minute); r.store.ttl != want {
				t.Errorf("with %v an empty one lives for %v, want %v", idle, r.store.ttl, want)
			}
		}
	})
}

func TestRequestUIDIsUsedIfNoneIsObserved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for observed, want := range map[string]string{"": "asked", "seen": "seen"} {
			r := newRig(4)
			r.observer.obs.UID = observed
			req := request("a")
			req.UID = "asked"
			r.Evaluate(t.Context(), req)
			if got := r.store.data[req.key()].Record.UID; got != want {
				t.Errorf("the record is %q's, want %q's", got, want)
			}
		}
	})
}

func TestFailedSwapLeavesStateUnverified(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		r.Evaluate(t.Context(), request("a"))
		if key := request("a").key(); !r.verified(key) {
			t.Error("a record that was stored is doubted")
		}
		r.store.readOnly = true
		r.source.set("a", 50, false)
		time.Sleep(10 * time.Second)
		d := r.Evaluate(t.Context(), request("a"))
		if key := request("a").key(); r.verified(key) || !d.Degraded {
			t.Errorf("sure %v, degraded %v; want a doubt, and that it is told", r.verified(key), d.Degraded)
		}
	})
}

func TestPooledEvaluationIsReset(t *testing.T) {
	r, req := newRig(4), request("a")
	v := r.begin()
	v.run(t.Context(), &req)
	if v.end(); !reflect.ValueOf(*v).IsZero() {
		t.Errorf("it still has %+v", v)
	}
}
