package scaling

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
)

// given asks with a number of jobs that the caller has just read, of which a replica does 5.
func given(jobs float64) Request {
	req := request("a")
	req.Outcomes = []Outcome{{Value: jobs}}
	return req
}

func TestStoreSavesOrPreparesRetry(t *testing.T) {
	type result struct {
		stored, outrun bool
		// degraded and unsure are of the evaluation, sure is what is remembered for the next.
		degraded, unsure, sure bool
		sees                   int32
	}
	for name, c := range map[string]struct {
		meanwhile func(r *rig, v *evaluation)
		want      result
	}{
		"nobody else stores": {func(*rig, *evaluation) {}, result{stored: true, sure: true, sees: 4}},
		"another was faster": {func(r *rig, _ *evaluation) {
			r.observer.replicas(8)
			r.replica().Evaluate(t.Context(), given(40))
		}, result{outrun: true, sure: true, sees: 8}},
		"the store takes nothing": {func(r *rig, _ *evaluation) { r.store.readOnly = true }, result{degraded: true, unsure: true, sees: 4}},
		"the store was away":      {func(_ *rig, v *evaluation) { v.Offline = true }, result{stored: true, degraded: true, sees: 4}},
		"nothing of it is stored": {func(_ *rig, v *evaluation) { v.obs.Job = true }, result{stored: true, sure: true, sees: 4}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r, req := newRig(4), request("a")
				r.Evaluate(t.Context(), given(20))
				time.Sleep(time.Second)
				v := r.begin()
				if err := v.observe(t.Context(), &req); err != nil {
					t.Fatal(err)
				}
				v.load(t.Context())
				v.stepOn([]Outcome{{Value: 30}})
				c.meanwhile(r, v)
				stored, outrun := v.store(t.Context())
				got := result{stored, outrun, v.Offline, v.Pending.Has(keystate.Unverified), r.verified(v.key), v.obs.Spec}
				if got != c.want {
					t.Errorf("got  %+v\nwant %+v", got, c.want)
				}
			})
		})
	}
}

func TestRequestMakesTwoStoreRoundTrips(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		r.source.set("a", 30, false)
		wantReplicas(t, r.Evaluate(t.Context(), request("a")), 6)
		if r.store.loads != 1 || r.store.tokens != 1 {
			t.Errorf("%d loads and %d swaps; want one of each", r.store.loads, r.store.tokens)
		}
	})
}

func TestProvidedOutcomesWinAfterConflict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		r.store.before = func() { wantReplicas(t, r.replica().Evaluate(t.Context(), given(30)), 6) }
		wantReplicas(t, r.Evaluate(t.Context(), given(100)), 20)
	})
}

// busy has another replica store something before each swap of this one: 5 jobs more, which
// are one replica. It counts them.
func (r *rig) busy(t *testing.T, jobs float64) (swaps *int) {
	t.Helper()
	rival := r.replica()
	swaps = new(int)
	var faster func()
	faster = func() {
		*swaps++
		jobs += 5
		wantReplicas(t, rival.Evaluate(t.Context(), given(jobs)), int32(jobs/5))
		r.store.before = faster
	}
	r.store.before = faster
	return swaps
}

func TestConflictRetriesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		swaps := r.busy(t, 20)
		wantReplicas(t, r.Evaluate(t.Context(), given(5)), 4+10)
		if *swaps != 10 {
			t.Errorf("tried %d times, want 10", *swaps)
		}
	})
}
