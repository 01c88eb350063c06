package breaker_test

import (
	"errors"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/breaker"
)

// A step reports a result to the breaker, or states what Allow must do.
type step int

const (
	succeed step = iota
	fail
	failProbe
	cancelProbe
	halfPause
	admitted
	probed
	rejected
)

func run(t *testing.T, pacing breaker.Pacing, steps ...step) {
	t.Helper()
	down := errors.New("connection refused")
	now := time.Unix(0, 0)
	b := breaker.New(breaker.Config{Threshold: 2, Pause: 2 * time.Second, Pacing: pacing})
	for i, s := range steps {
		switch s {
		case succeed:
			b.Success()
		case fail, failProbe:
			b.Failure(now, s == failProbe, down)
		case cancelProbe:
			b.Cancel(true)
		case halfPause:
			now = now.Add(time.Second)
		case admitted, probed, rejected:
			var want error
			if s == rejected {
				want = down
			}
			peeked := b.Err(now)
			probe, err := b.Allow(now)
			if probe != (s == probed) || !errors.Is(err, want) || !errors.Is(peeked, want) {
				t.Fatalf("pacing %d, step %d: Err = %v; Allow = %v, %v; want %v, %v", pacing, i, peeked, probe, err, s == probed, want)
			}
		}
	}
}

func TestOpensAfterConsecutiveFailuresAndClosesOnSuccess(t *testing.T) {
	for _, pacing := range []breaker.Pacing{breaker.FromProbeEnd, breaker.FromProbeStart, breaker.FromLastFailure} {
		run(t, pacing, fail, admitted, succeed, fail, admitted, fail, rejected,
			halfPause, rejected, halfPause, probed, rejected, succeed, admitted, admitted,
			fail, fail, halfPause, halfPause, probed)
	}
}

func TestLateFailure(t *testing.T) {
	run(t, breaker.FromProbeEnd, fail, fail, halfPause, fail, halfPause, probed, fail, rejected)
	run(t, breaker.FromProbeStart, fail, fail, halfPause, fail, halfPause, probed)
	run(t, breaker.FromLastFailure, fail, fail, halfPause, fail, halfPause, rejected, halfPause, probed)
}

func TestFailedProbe(t *testing.T) {
	failed := func(then ...step) []step {
		return append([]step{fail, fail, halfPause, halfPause, probed, halfPause, failProbe, rejected, halfPause}, then...)
	}
	run(t, breaker.FromProbeEnd, failed(rejected, halfPause, probed)...)
	run(t, breaker.FromProbeStart, failed(probed)...)
	run(t, breaker.FromLastFailure, failed(rejected, halfPause, probed)...)
}

func TestProbeWithoutResult(t *testing.T) {
	run(t, breaker.FromProbeEnd, fail, fail, halfPause, halfPause, probed, halfPause, halfPause, rejected, cancelProbe, probed)
	for _, pacing := range []breaker.Pacing{breaker.FromProbeStart, breaker.FromLastFailure} {
		run(t, pacing, fail, fail, halfPause, halfPause, probed, cancelProbe, rejected, halfPause, halfPause, probed)
	}
}
