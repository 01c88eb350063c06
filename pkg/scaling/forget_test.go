package scaling

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestFailedForgetKeepsState(t *testing.T) {
	for name, c := range map[string]struct {
		change func(t *testing.T, r *rig, s *lateStore)
		want   string
	}{
		"nothing is loaded": {func(_ *testing.T, _ *rig, s *lateStore) {
			s.meanwhile = func() error { return errors.New("timed out") }
		}, "timed out"},
		"nothing is stored": {func(_ *testing.T, r *rig, _ *lateStore) { r.store.readOnly = true }, "read only"},
		"others are faster": {func(t *testing.T, r *rig, _ *lateStore) { t.Helper(); r.busy(t, 20) }, "10 attempts conflicted"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(4)
				store := r.late()
				r.Evaluate(t.Context(), given(20))
				c.change(t, r, store)
				n, err := r.Forget(t.Context(), "shop", "a")
				if n != 0 || err == nil || !strings.Contains(err.Error(), c.want) {
					t.Errorf("forgot %d, %v; want none, %s", n, err, c.want)
				}
				if len(r.store.data[request("a").key()].Record.Readings) == 0 {
					t.Error("the record is empty")
				}
			})
		})
	}
}

func TestForgetRetriesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		r.Evaluate(t.Context(), given(20))
		swaps := r.busy(t, 20)
		if _, err := r.Forget(t.Context(), "shop", "a"); err == nil || *swaps != 10 {
			t.Errorf("tried %d times, %v; want 10 and an error", *swaps, err)
		}
	})
}

func TestForgetDropsUnsavedState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(90)
		r.Evaluate(t.Context(), given(450))
		r.store.err = errors.New("away")
		time.Sleep(5 * time.Second)
		wantReplicas(t, r.Evaluate(t.Context(), given(450)), 90)
		r.store.err = nil
		if n, err := r.Forget(t.Context(), "shop", "a"); n != 1 || err != nil {
			t.Fatalf("forgot %d, %v", n, err)
		}
		wantReplicas(t, r.Evaluate(t.Context(), given(30)), 6)
	})
}

// The store has lost the record. Locally, its clock was 5 s at the last decision, 3 s ago.
func TestForgetKeepsRecordClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		r.Evaluate(t.Context(), given(20))
		time.Sleep(5 * time.Second)
		r.Evaluate(t.Context(), given(20))
		time.Sleep(3 * time.Second)
		clear(r.store.data)
		if _, err := r.Forget(t.Context(), "shop", "a"); err != nil {
			t.Fatal(err)
		}
		if got := r.store.data[request("a").key()].Record.Clock; got != 8*time.Second {
			t.Errorf("the clock shows %v, want 8s", got)
		}
	})
}

func TestForgottenStateIsNotReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(4)
		r.source.fail("a")
		d := r.Evaluate(t.Context(), request("a"))
		if c := Explain(d).Cooldown; c == nil || !c.EarliestZero.IsZero() {
			t.Errorf("held, and the cooldown is %+v", c)
		}
		n, err := r.Forget(t.Context(), "shop", "a")
		if shown := len(r.Decisions()); n != 1 || err != nil || shown != 0 {
			t.Errorf("forgot %d, %v, and %d are shown; want 1 and none", n, err, shown)
		}
	})
}
