package scaling

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/fetch"
)

// lateStore has something happen between the next load and its answer, which may be that
// there is none.
type lateStore struct {
	*fakeStore

	meanwhile func() error
}

func (s *lateStore) Load(ctx context.Context, key Key) (*Loaded, error) {
	l, err := s.fakeStore.Load(ctx, key)
	var meanwhile func() error
	s.set(func() { meanwhile, s.meanwhile = s.meanwhile, nil })
	if meanwhile != nil {
		err = errors.Join(err, meanwhile())
	}
	return l, err
}

// late gives a rig such a store.
func (r *rig) late() *lateStore {
	s := &lateStore{fakeStore: r.store}
	r.Evaluator = NewEvaluator(Options{Source: r.source, Store: s, Observer: r.observer})
	return s
}

// sourceFunc is a source that does what a test wants.
type sourceFunc func(queries []Query) []Outcome

func (f sourceFunc) Read(_ context.Context, queries []Query) []Outcome { return f(queries) }

func TestDecisionIsDatedAtResponse(t *testing.T) {
	for name, c := range map[string]struct {
		change func(r *rig, p *Policy)
		takes  time.Duration
	}{
		"a server that hangs":         {func(r *rig, _ *Policy) { r.source.set("a", 0, true) }, 500 * time.Millisecond},
		"a store that is slow":        {func(r *rig, _ *Policy) { r.store.before = func() { time.Sleep(200 * time.Millisecond) } }, 200 * time.Millisecond},
		"a policy that is wrong":      {func(_ *rig, p *Policy) { p.Invalid = ErrBadPolicy }, 0},
		"a workload that nobody sees": {func(r *rig, _ *Policy) { r.observer.err = ErrUnobserved }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, req, asked := newRig(4), request("a"), time.Now()
				r.source.set("a", 20, false)
				c.change(r, req.Policy)
				d := r.Evaluate(t.Context(), req)
				if took := time.Since(asked); took != c.takes || !d.At.Equal(time.Now()) {
					t.Errorf("took %v, and is of %v after the question; want %v", took, d.At.Sub(asked), c.takes)
				}
				time.Sleep(3 * time.Second) // a read that hangs is given up
			})
		})
	}
}

func TestValueIsDatedAtEndOfRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		e := NewEvaluator(Options{Store: r.store, Observer: r.observer, Source: sourceFunc(func([]Query) []Outcome {
			time.Sleep(400 * time.Millisecond)
			return []Outcome{{Value: 20}}
		})})
		asked := time.Now()
		d := e.Evaluate(t.Context(), request("a"))
		for _, record := range r.store.data {
			if dated := record.Record.Time.Sub(asked); dated != 400*time.Millisecond {
				t.Errorf("dated %v after the question: %s", dated, d.Why())
			}
		}
	})
}

func TestRefusalNamesCauseAndPolicy(t *testing.T) {
	left := errors.New("the caller has left")
	for name, c := range map[string]struct {
		native bool
		unseen error
		leaves error
	}{
		"a workload that nobody sees":             {false, ErrUnobserved, nil},
		"a workload that nobody sees, natively":   {true, ErrUnobserved, nil},
		"a caller who leaves while it was loaded": {false, nil, left},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, req := newRig(4), request("a")
				r.observer.obs.Native, r.observer.err = c.native, c.unseen
				req.Policy.Warnings = []string{"an odd one"}
				ctx, leave := context.WithCancelCause(t.Context())
				defer leave(nil)
				r.late().meanwhile = func() error { leave(c.leaves); return nil }
				want := Decision{
					Key: req.key(), Mode: Stabilised, At: time.Now(), Native: c.native, Decider: -1,
					Err: cmp.Or(c.unseen, c.leaves), Warnings: req.Policy.Warnings,
				}
				if got := r.Evaluate(ctx, req); !reflect.DeepEqual(got, want) { //nolint:govet // the error must be the same value
					t.Errorf("got %+v, want %+v", got, want)
				}
				if n := r.source.count("a"); n > 0 {
					t.Errorf("%d reads for nobody", n)
				}
			})
		})
	}
}

func TestReadFinishedDuringLoadIsReused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		store := r.late()
		r.source.set("a", 20, false)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 4)
		time.Sleep(5 * time.Second)
		r.source.set("a", 100, false)
		store.meanwhile = func() error {
			wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
			return nil
		}
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 20)
		if n := r.source.count("a"); n != 2 {
			t.Errorf("%d reads in 2 intervals", n)
		}
	})
}

func TestScaleDuringReadIsObserved(t *testing.T) {
	for name, c := range map[string]struct {
		change func(o *fakeObserver)
		want   int32
	}{
		"seen":             {func(*fakeObserver) {}, 8},
		"not seen":         {func(o *fakeObserver) { o.err = ErrUnobserved }, 4},
		"another workload": {func(o *fakeObserver) { o.obs.Target = "apps/Deployment/other" }, 4},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(4)
				e := NewEvaluator(Options{Store: r.store, Observer: r.observer, Source: sourceFunc(func([]Query) []Outcome {
					r.observer.replicas(8)
					c.change(r.observer)
					return []Outcome{{Value: 20}}
				})})
				if d := e.Evaluate(t.Context(), request("a")); d.Err != nil || d.Current != c.want {
					t.Errorf("from %d (%v), want %d", d.Current, d.Err, c.want)
				}
			})
		})
	}
}

func TestOptionsAndDefaultsAreApplied(t *testing.T) {
	for _, c := range []struct{ given, want Options }{
		{Options{}, Options{Patience: 500 * time.Millisecond, ReadTimeout: 3 * time.Second, MaxPolicies: 200_000, ForgetAfter: time.Hour}},
		{
			Options{Patience: 1, ReadTimeout: 2, MaxPolicies: 9, MaxPerNamespace: 5, ForgetAfter: 3},
			Options{Patience: 1, ReadTimeout: 2, MaxPolicies: 9, MaxPerNamespace: 5, ForgetAfter: 3},
		},
	} {
		e := NewEvaluator(c.given)
		//nolint:govet // they hold no errors yet
		if e.readTimeout != c.want.ReadTimeout || !reflect.DeepEqual(e.reads, fetch.NewGroup[*state](nil, c.want.Patience)) ||
			!reflect.DeepEqual(e.memory, newMemory(c.want.MaxPolicies, c.want.MaxPerNamespace, c.want.ForgetAfter)) {
			t.Errorf("%+v does not give %+v", c.given, c.want)
		}
	}
}
