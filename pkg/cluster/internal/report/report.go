// Package report writes decisions where users look for them: in the status of
// StabilizedMetrics and in Kubernetes Events. Work queues merge, delay and retry the
// writes, so a request never waits for the API server.
package report

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
)

const (
	// forgetAfter is how long a metric is tracked after its last decision.
	forgetAfter  = time.Hour
	writeTimeout = 10 * time.Second
	logInterval  = time.Minute
)

// work processes a queue until the context ends.
func work[K comparable](ctx context.Context, queue workqueue.TypedInterface[K], process func(context.Context, K)) {
	defer queue.ShutDown()
	stop := context.AfterFunc(ctx, queue.ShutDown)
	defer stop()
	for {
		key, shutdown := queue.Get()
		if shutdown || ctx.Err() != nil {
			return
		}
		process(ctx, key)
		queue.Done(key)
	}
}

// failureLog logs at most one failed write per logInterval, because a missing permission
// or an API server outage fails all of them.
type failureLog struct {
	log     *slog.Logger
	message string

	mu     sync.Mutex
	failed int
	logged time.Time
}

func (l *failureLog) record(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed++
	if time.Since(l.logged) > logInterval {
		l.log.WarnContext(ctx, l.message, "failed", l.failed, "error", err)
		l.failed, l.logged = 0, time.Now()
	}
}
