package decision

import (
	"fmt"
	"testing"
)

// Kinds are part of every Redis key, so changing one would orphan stored state.
func TestKindsInKeysAreStable(t *testing.T) {
	for kind, want := range map[string]string{
		KindScaledObject:     "ScaledObject/shop/worker/apps/Deployment/worker/jobs",
		KindStabilizedMetric: "StabilizedMetric/shop/worker/apps/Deployment/worker/jobs",
	} {
		if got := (Key{Ref{kind, "shop", "worker"}, "apps/Deployment/worker", "jobs"}).String(); got != want {
			t.Errorf("key %s, want %s", got, want)
		}
	}
}

func TestInvalidPolicyCanScaleToZero(t *testing.T) {
	if d := Step(Input{Policy: &Policy{Invalid: ErrBadPolicy}, Observation: Observation{ToZero: true}}).Decision; !d.CanSleep {
		t.Error("it cannot sleep")
	}
}

func TestLargeMetadataUsesMoreQuota(t *testing.T) {
	for size, want := range map[int]int{0: 1, 500: 1, 1023: 1, 1024: 2, 60_000: 59} {
		if got := (&Policy{Size: size}).Places(); got != want {
			t.Errorf("%d bytes take %d places, want %d", size, got, want)
		}
	}
}

// scopedQuery asks another server for every workload, which names all that it knows.
type scopedQuery struct{ fakeQuery }

func (q scopedQuery) In(s Scope) Query {
	return fakeQuery{fmt.Sprintf("%s %s %d/%d %v", s.Namespace, s.Target, s.Spec, s.Status, s.Tolerance.Up), q.what}
}
