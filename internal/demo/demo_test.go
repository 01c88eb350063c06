package demo

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"
)

// untilZero collects output and stops the demo when the workload scales to zero.
type untilZero struct {
	bytes.Buffer
	stop func()
}

func (u *untilZero) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("→ 0 ")) {
		u.stop()
	}
	return u.Buffer.Write(line)
}

func TestDemoScalesFromZeroAndBack(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	out := untilZero{stop: cancel}
	if err := Run(ctx, Options{Length: MinLength, Out: &out}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"0 → 1", "→ 0 (peak", "after the first job", "after the last job"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in:\n%s", want, out.String())
		}
	}
}

func TestTooShort(t *testing.T) {
	if err := Run(t.Context(), Options{Length: MinLength - 1}); err == nil || !strings.Contains(err.Error(), MinLength.String()) {
		t.Errorf("got %v, want an error that names %v", err, MinLength)
	}
}
