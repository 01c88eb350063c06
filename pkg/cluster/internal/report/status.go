package report

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/client-go/util/workqueue"

	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// The minimum time between two status writes of one metric, by what has changed.
const (
	conditionInterval = time.Second
	valueInterval     = 15 * time.Second
	// An unchanged status is rewritten so that its time shows that Dashpot is running.
	refreshInterval = 5 * time.Minute
)

const (
	// statusRate limits writes per second: 1,000 changing metrics are written every 20 s.
	statusRate      = 50
	workersPerQueue = 8
)

// Statuses writes decisions to the status of StabilizedMetrics. Only the leader runs it.
//
// A changed condition is written within a second, changed values every 15 seconds, and
// an unchanged status every 5 minutes.
type Statuses struct {
	writer   statusWriter
	limiter  flowcontrol.RateLimiter
	failures failureLog

	mu sync.Mutex
	// entries is nil outside Run: a decision from before an election is out of date.
	entries map[scaling.Ref]*statusEntry
	// Condition changes have their own queue. Both queues share the rate limit, so a
	// backlog in one cannot starve the other.
	urgent, routine workqueue.TypedDelayingInterface[scaling.Ref]
}

// statusEntry is the desired and the stored status of one metric.
type statusEntry struct {
	ref scaling.Ref
	uid string
	// desired has no transition times: they depend on the stored status.
	desired  v1alpha1.Status
	reported time.Time
	// stored is nil until this process has read or written the status.
	stored      *v1alpha1.Status
	lastAttempt time.Time
	failed      bool
	// inFlight keeps the workers of the other queue from writing the same status.
	inFlight bool
}

// interval is how long after the last attempt the next write is due.
func (e *statusEntry) interval() time.Duration {
	switch {
	case e.failed:
		return valueInterval
	case e.stored == nil || !sameConditions(*e.stored, e.desired):
		return conditionInterval
	case !sameValues(*e.stored, e.desired):
		return valueInterval
	}
	return refreshInterval
}

func (e *statusEntry) due() bool { return time.Since(e.lastAttempt) >= e.interval() }

// NewStatuses returns a status writer. Call Run to start it.
func NewStatuses(client dynamic.Interface, log *slog.Logger) *Statuses {
	return &Statuses{
		writer:   statusWriter{client.Resource(v1alpha1.GroupVersion.WithResource(v1alpha1.Resource))},
		limiter:  flowcontrol.NewTokenBucketRateLimiter(statusRate, 1),
		failures: failureLog{log: log, message: "cannot write a status"},
	}
}

// Report queues a decision, replacing an earlier one that has not been written. It does
// not wait for the API server, and does nothing outside Run.
func (s *Statuses) Report(m scaling.Metric, d scaling.Decision) {
	if canceled(&d) {
		return
	}
	now := time.Now()
	desired := statusOf(m, d, now)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.entries == nil {
		return
	}
	e := s.entries[m.Ref]
	if e == nil || e.uid != m.UID {
		e = &statusEntry{ref: m.Ref, uid: m.UID}
		s.entries[m.Ref] = e
	}
	e.desired, e.reported = desired, now
	s.schedule(e)
}

// Run writes statuses until the context ends, drops pending writes and returns nil. It
// may be called again after it has returned.
func (s *Statuses) Run(ctx context.Context) error {
	s.mu.Lock()
	s.entries = map[scaling.Ref]*statusEntry{}
	s.urgent, s.routine = workqueue.NewTypedDelayingQueue[scaling.Ref](), workqueue.NewTypedDelayingQueue[scaling.Ref]()
	s.mu.Unlock()

	var workers sync.WaitGroup
	for range workersPerQueue {
		workers.Go(func() { work(ctx, s.urgent, s.process) })
		workers.Go(func() { work(ctx, s.routine, s.process) })
	}
	workers.Wait()

	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries = nil
	return nil
}

// schedule queues the next write. The caller holds the lock.
func (s *Statuses) schedule(e *statusEntry) {
	queue, interval := s.routine, e.interval()
	if interval == conditionInterval {
		queue = s.urgent
	}
	queue.AddAfter(e.ref, time.Until(e.lastAttempt.Add(interval)))
}

func (s *Statuses) process(ctx context.Context, ref scaling.Ref) {
	e, attempt := s.claim(ref)
	if e == nil || s.limiter.Wait(ctx) != nil {
		return
	}
	deleted, err := s.writer.write(ctx, &attempt, time.Now())
	s.failures.record(ctx, err)

	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.entries[ref] != e: // the object was recreated during the write
	case deleted:
		delete(s.entries, ref)
	default:
		e.stored, e.lastAttempt, e.failed, e.inFlight = attempt.stored, attempt.lastAttempt, err != nil, false
		s.schedule(e)
	}
}

// claim returns an entry and a copy to use without the lock, or nil if no write is due.
func (s *Statuses) claim(ref scaling.Ref) (*statusEntry, statusEntry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e := s.entries[ref]; {
	case e == nil || e.inFlight:
	case time.Since(e.reported) >= forgetAfter:
		delete(s.entries, ref)
	case !e.due():
		s.schedule(e)
	default:
		e.inFlight = true
		return e, *e
	}
	return nil, statusEntry{}
}
