package host

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// rig is a service whose scalers call a hook at each stage: build, read and close.
type rig struct {
	*service
	hook                 func(stage, queue string) error
	built, reads, closed atomic.Int32
}

type hookedScaler struct {
	*rig
	queue    string
	lifetime context.Context
}

func (s hookedScaler) Read(context.Context) (Sample, error) {
	s.reads.Add(1)
	return Sample{Value: 40, Target: 5, Active: true}, errors.Join(s.hook("read", s.queue), s.lifetime.Err())
}

func (s hookedScaler) Close(context.Context) error {
	s.closed.Add(1)
	return s.hook("close", s.queue)
}

func withRig(t *testing.T, hook func(stage, queue string) error, test func(*rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &rig{hook: hook}
		r.service = &service{rules: rules{types: testedTypes}, pool: &pool{
			log: slog.New(slog.DiscardHandler), timeout: 30 * time.Second, idle: 10 * time.Minute, limit: 2, entries: map[string]*entry{},
			build: func(ctx context.Context, t Trigger, _ time.Duration) (Scaler, error) {
				r.built.Add(1)
				return hookedScaler{r, t.Metadata["queueName"], ctx}, hook("build", t.Metadata["queueName"])
			},
		}}
		go r.pool.closeIdle(t.Context())
		test(r)
	})
}

func healthy(_, _ string) error { return nil }

// expect reads a queue, and wants success or an error with the text.
func (r *rig) expect(t *testing.T, queue, password, text string) {
	t.Helper()
	got, err := r.read(context.Background(), ref("metadata.queueName", queue, "auth.password", password))
	if (err == nil) != (text == "") || err == nil && got.Value != 40 || err != nil && !strings.Contains(err.Error(), text) {
		t.Errorf("%s: got %v, %v; want error %q", queue, got, err, text)
	}
}

func (r *rig) expectCounts(t *testing.T, built, closed int32) {
	t.Helper()
	synctest.Wait()
	if r.built.Load() != built || r.closed.Load() != closed {
		t.Errorf("built %d and closed %d scalers, want %d and %d", r.built.Load(), r.closed.Load(), built, closed)
	}
}

func TestScalersAreReusedRotatedAndClosed(t *testing.T) {
	withRig(t, healthy, func(r *rig) {
		r.expect(t, "jobs", "old", "")
		r.expect(t, "jobs", "new", "")
		r.expect(t, "third", "", "scalerHost.maxScalers")
		for range 15 {
			time.Sleep(time.Minute)
			r.expect(t, "jobs", "new", "")
		}
		r.expectCounts(t, 2, 1)
		r.expect(t, "third", "", "")
	})
}

func TestBrokenConnectionIsReplacedWithinOneRead(t *testing.T) {
	var broken atomic.Bool
	withRig(t, func(_, _ string) error {
		if broken.Swap(false) {
			return errors.New("closed")
		}
		return nil
	}, func(r *rig) {
		r.expect(t, "jobs", "", "")
		broken.Store(true)
		r.expect(t, "jobs", "", "")
		r.expectCounts(t, 2, 1)
	})
}

func TestSlowReadOutlivesItsCallerAndIsShared(t *testing.T) {
	withRig(t, func(_, _ string) error { time.Sleep(5 * time.Second); return nil }, func(r *rig) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if _, err := r.read(ctx, ref("metadata.queueName", "jobs", "auth.password", "")); err == nil {
			t.Error("the read ignored its deadline")
		}
		r.expect(t, "jobs", "", "")
		if n := r.reads.Load(); n != 1 {
			t.Errorf("%d reads, want 1", n)
		}
	})
}

func TestHungScalerAffectsOnlyItsTrigger(t *testing.T) {
	for _, hungStage := range []string{"build", "read"} {
		var resume chan struct{}
		withRig(t, func(stage, queue string) error {
			if stage == hungStage && queue == "hung" {
				<-resume
			}
			return nil
		}, func(r *rig) {
			resume = make(chan struct{})
			for range 2 * maxCalls {
				r.expect(t, "hung", "", "did not respond")
				r.expect(t, "jobs", "", "")
			}
			r.expectCounts(t, maxCalls+1, 0)
			close(resume)
			synctest.Wait()
			r.expect(t, "hung", "", "")
			r.expectCounts(t, r.built.Load(), r.built.Load()-2)
		})
	}
}

func TestPanicAffectsOnlyItsTrigger(t *testing.T) {
	for _, stages := range []string{"build", "read", "read close"} {
		withRig(t, func(stage, queue string) error {
			if strings.Contains(stages, stage) && queue == "bad" {
				panic("with hunter2")
			}
			return nil
		}, func(r *rig) {
			r.expect(t, "bad", "hunter2", "panicked: with ***")
			r.expect(t, "jobs", "", "")
			r.expect(t, "other", "", "") // the failed trigger does not count toward the limit
		})
	}
}
