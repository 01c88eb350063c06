package watch

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// fakeTracker notifies once per subscription, and refuses the query "redis/refused".
type fakeTracker struct{ listeners sync.Map }

func (f *fakeTracker) Track(_ context.Context, queries []scaling.Query, listeners []scaling.Listener) []bool {
	tracked := make([]bool, len(queries))
	for i, q := range queries {
		f.listeners.Store(q, listeners[i])
		tracked[i] = q != query("redis/refused")
	}
	return tracked
}

const trackedJobs = query("redis/jobs")

// runTracked watches trackedJobs and others. Ticks fall on half seconds.
func runTracked(t *testing.T, test func(b *bench, c *client, write func(float64)), others ...query) {
	t.Helper()
	tracker, options := &fakeTracker{}, exact()
	options.Tracker = tracker
	run(t, options, func(b *bench) {
		test(b, b.watch("worker", policyOf(append(others, trackedJobs)...)), func(value float64) {
			b.set(func() { b.queues[trackedJobs] = value })
			if l, ok := tracker.listeners.LoadAndDelete(trackedJobs); ok {
				l.(scaling.Listener).Changed()
			}
		})
	})
}

func TestTrackedWriteActivatesWithoutWaitingForATick(t *testing.T) {
	runTracked(t, func(b *bench, c *client, write func(float64)) {
		for _, second := range []float64{10, 20} {
			b.at(second)
			write(1)
			b.at(second + 0.25)
			write(0)
		}
		b.want("pushed", &c.heard, 10, 20)
		b.want("read", &b.reads, 0.5, 10, 11.5, 20)
	})
}

func TestSafetyPollFindsAnUnreportedWrite(t *testing.T) {
	runTracked(t, func(b *bench, c *client, _ func(float64)) {
		b.at(40)
		b.set(func() { b.queues[trackedJobs] = 1 })
		b.at(61)
		b.want("read", &b.reads, 0.5, 30.5, 60.5)
		b.want("pushed", &c.heard, 60.5)
	})
}

func TestOneUntrackedQueryKeepsPolling(t *testing.T) {
	runTracked(t, func(b *bench, _ *client, _ func(float64)) {
		b.at(3)
		b.want("read", &b.reads, 0.5, 1.5, 2.5)
	}, "redis/refused")
}

func TestTrackedFailuresAreRetriedAtTheNextTick(t *testing.T) {
	for _, fail := range []func(*bench){
		func(b *bench) { b.broken[trackedJobs] = true },
		func(b *bench) { b.err = errors.New("evaluation failed") },
	} {
		runTracked(t, func(b *bench, c *client, write func(float64)) {
			b.at(10)
			b.set(func() { fail(b) })
			write(1)
			b.at(12)
			b.set(func() { b.broken[trackedJobs], b.err = false, nil })
			b.at(13)
			b.want("pushed", &c.heard, 12.5)
		})
	}
}

func TestDueJobActivatesWithoutAWrite(t *testing.T) {
	runTracked(t, func(b *bench, c *client, _ func(float64)) {
		b.set(func() { b.changesIn = 6500 * time.Millisecond })
		b.at(7)
		b.set(func() { b.queues[trackedJobs] = 1 })
		b.at(8)
		b.want("read", &b.reads, 0.5, 7.5)
		b.want("pushed", &c.heard, 7.5)
	})
}

func TestWriteDuringAReadCausesAnother(t *testing.T) {
	runTracked(t, func(b *bench, _ *client, write func(float64)) {
		b.set(func() { b.lag["redis"] = 125 * time.Millisecond })
		for _, second := range []float64{10, 10.0625} {
			b.at(second)
			write(0)
		}
		b.at(20)
		b.want("read", &b.reads, 0.5, 10, 10.125)
	})
}

func TestBusyKeyIsPolledForAWhile(t *testing.T) {
	runTracked(t, func(b *bench, _ *client, write func(float64)) {
		for range 100 {
			b.at(28)
			write(0)
		}
		b.at(50)
		b.want("read", &b.reads, 0.5, 28, 28, 28, 28, 28, 28.5, 29.5, 30.5)
	})
}
