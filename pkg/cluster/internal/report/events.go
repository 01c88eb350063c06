package report

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/client-go/util/workqueue"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// eventInterval is the minimum time between two Events about one metric.
	eventInterval = 10 * time.Second
	// eventRate and eventBurst limit all Events together: one failing source can affect
	// thousands of metrics at once.
	eventRate, eventBurst = 5, 25
)

// Events records an Event on a ScaledObject or StabilizedMetric when a metric starts or
// stops having a problem. A metric that is always healthy gets none.
type Events struct {
	writer   eventWriter
	limiter  flowcontrol.RateLimiter
	failures failureLog

	mu      sync.Mutex
	entries map[eventKey]*eventEntry
	// queue is nil outside Run.
	queue  workqueue.TypedDelayingInterface[eventKey]
	pruned time.Time
}

// eventKey leaves out the scale target, which is unknown until the object is observed.
type eventKey struct {
	ref    scaling.Ref
	metric string
}

// eventEntry tracks a metric that has, or recently had, a problem.
type eventEntry struct {
	uid                 types.UID
	current, written    notice
	reported, notBefore time.Time
}

// NewEvents returns an Event recorder. Call Run to start it.
func NewEvents(client kubernetes.Interface, component string, reference func(scaling.Ref) corev1.ObjectReference, log *slog.Logger) *Events {
	return &Events{
		writer:   eventWriter{client: client, component: component, reference: reference},
		limiter:  flowcontrol.NewTokenBucketRateLimiter(eventRate, eventBurst),
		failures: failureLog{log: log, message: "cannot write an Event"},
		entries:  map[eventKey]*eventEntry{},
	}
}

// Report queues an Event if a decision changes its metric's health. It never blocks.
func (e *Events) Report(d *scaling.Decision) {
	n, ok := noticeOf(d)
	if !ok {
		return
	}
	key := eventKey{d.Key.Ref, d.Key.Record}
	e.mu.Lock()
	defer e.mu.Unlock()
	entry := e.entries[key]
	if entry == nil && n.healthy() {
		return
	}
	uid := e.writer.reference(key.ref).UID
	if entry == nil || uid != "" && entry.uid != "" && uid != entry.uid { // new or recreated
		entry = &eventEntry{}
		e.entries[key] = entry
	}
	entry.uid, entry.reported = cmp.Or(uid, entry.uid), time.Now()
	if entry.current.same(n) {
		return
	}
	entry.current = n
	if e.queue != nil {
		e.queue.Add(key)
	} else if time.Since(e.pruned) >= eventInterval {
		e.prune()
	}
}

// Run writes Events until the context ends, drops pending ones and returns nil. It may be
// called again after it has returned.
func (e *Events) Run(ctx context.Context) error {
	e.mu.Lock()
	e.prune()
	e.queue = workqueue.NewTypedDelayingQueue[eventKey]()
	for key := range e.entries {
		e.queue.Add(key)
	}
	e.mu.Unlock()

	work(ctx, e.queue, e.process)

	e.mu.Lock()
	defer e.mu.Unlock()
	e.queue = nil
	clear(e.entries)
	return nil
}

// prune drops old reports from outside Run, which the leader at that time has handled.
// The caller holds the lock.
func (e *Events) prune() {
	e.pruned = time.Now()
	maps.DeleteFunc(e.entries, func(_ eventKey, entry *eventEntry) bool { return e.pruned.Sub(entry.reported) >= eventInterval })
}

func (e *Events) process(ctx context.Context, key eventKey) {
	entry, n := e.due(key)
	if entry == nil || e.limiter.Wait(ctx) != nil {
		return
	}
	err := e.writer.write(ctx, key, n, time.Now())
	e.failures.record(ctx, err)

	e.mu.Lock()
	defer e.mu.Unlock()
	if err == nil {
		entry.written = n
	}
	entry.notBefore = time.Now().Add(eventInterval)
	e.queue.AddAfter(key, eventInterval)
}

// due returns the notice to write now. Otherwise it requeues or deletes the entry.
func (e *Events) due(key eventKey) (*eventEntry, notice) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch entry := e.entries[key]; {
	case entry == nil:
	case time.Now().Before(entry.notBefore):
		e.queue.AddAfter(key, time.Until(entry.notBefore))
	case time.Since(entry.reported) >= forgetAfter, entry.current.healthy() && entry.written.healthy():
		delete(e.entries, key)
	case entry.current.same(entry.written):
		e.queue.AddAfter(key, time.Until(entry.reported.Add(forgetAfter)))
	default:
		return entry, entry.current
	}
	return nil, notice{}
}
