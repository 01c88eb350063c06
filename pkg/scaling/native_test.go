package scaling

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// hpa asks about a policy, as an HPA does that passes counts on, and sets what it is told.
func (r *rig) hpa(t *testing.T, surge int32) Decision {
	t.Helper()
	req := request("a")
	req.Ref.Kind = KindStabilizedMetric
	r.observer.obs.Status = r.observer.obs.Spec + surge
	d := r.Evaluate(t.Context(), req)
	if d.Err != nil {
		t.Fatal(d.Err)
	}
	if n, _ := algorithm.AverageValue(d.Value, 1000, r.observer.obs.Status, algorithm.Tolerance{}); n != r.observer.obs.Spec {
		r.observer.obs.HPA.ScaledToZero = n == 0
		r.observer.replicas(n)
	}
	return d
}

func newNativeRig(p int32) *rig {
	r := newRig(p)
	r.observer.obs.Native, r.observer.obs.HPA = true, HPA{Name: "worker", Target: 1000}
	return r
}

func TestRolloutSurgeDoesNotScaleUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newNativeRig(20)
		r.source.set("a", 100, false)
		for _, surge := range []int32{0, 5, 2, 1, 0, 0} {
			r.hpa(t, surge)
			if got := r.observer.obs.Spec; got != 20 {
				t.Errorf("with %d pods more: %d replicas, want 20", surge, got)
			}
			time.Sleep(15 * time.Second)
		}
	})
}

func TestRepeatedManualScaleFromZeroIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newNativeRig(1)
		asleep := func() (d Decision) {
			for range 20 {
				d = r.hpa(t, 0)
				time.Sleep(15 * time.Second)
			}
			if r.observer.obs.Spec != 0 {
				t.Fatalf("%d replicas without work: %s", r.observer.obs.Spec, d.Why())
			}
			return d
		}
		for times := range 3 {
			d := asleep()
			if told := d.Overruled.Times > 0; told != (times > 1) {
				t.Errorf("woken %d times: Overruled %+v", times, d.Overruled)
			}
			r.observer.replicas(1)
		}
	})
}
