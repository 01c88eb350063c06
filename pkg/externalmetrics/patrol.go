package externalmetrics

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/util/workqueue"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// patrolResync is how often the list of metrics is checked for changes.
	patrolResync = time.Second
	// A metric is evaluated at its policy's interval, within these bounds. The upper one is
	// the HPA sync period, at which the replica count can change even for a cached value.
	patrolMinInterval = 5 * time.Second
	patrolMaxInterval = 15 * time.Second
	// patrolSlack allows for the duration of a read. Without it, every other evaluation
	// would find a cached value that is just too fresh to be read again.
	patrolSlack = 500 * time.Millisecond
	// patrolWorkers is enough for 1,400 metrics that each wait 500 ms for a missing HPA.
	patrolWorkers = 128
	patrolTimeout = 10 * time.Second
)

// Metrics lists the StabilizedMetrics.
type Metrics interface {
	Metrics() []scaling.Metric
}

// Patrol evaluates every metric periodically, so that its status stays current even when
// no HPA requests it. Only the leader runs it.
//
// Each metric is evaluated every 5 to 15 s, at an offset derived from its name to avoid
// bursts. A new or changed metric is evaluated within a second.
type Patrol struct {
	metrics   Metrics
	evaluator Evaluator
	report    func(scaling.Metric, scaling.Decision)
}

// NewPatrol returns a Patrol. report is called concurrently with every decision and must
// not block.
func NewPatrol(metrics Metrics, evaluator Evaluator, report func(scaling.Metric, scaling.Decision)) *Patrol {
	return &Patrol{metrics, evaluator, report}
}

// Run evaluates until the context ends, waits for evaluations in flight, and returns nil.
// It may be called again afterwards.
func (p *Patrol) Run(ctx context.Context) error {
	s := &schedule{queue: workqueue.NewTypedDelayingQueue[scaling.Ref]()}
	var workers sync.WaitGroup
	defer workers.Wait()
	defer s.queue.ShutDown()
	for range patrolWorkers {
		workers.Go(func() { p.work(ctx, s) })
	}
	ticker := time.NewTicker(patrolResync)
	defer ticker.Stop()
	s.update(p.metrics.Metrics(), patrolMinInterval)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			s.update(p.metrics.Metrics(), 0)
		}
	}
}

func (p *Patrol) work(ctx context.Context, s *schedule) {
	for {
		ref, shutdown := s.queue.Get()
		if shutdown {
			return
		}
		if m, exists := s.metric(ref); exists && ctx.Err() == nil {
			p.evaluate(ctx, m)
			s.queue.AddAfter(ref, untilNext(m, time.Now()))
		}
		s.queue.Done(ref)
	}
}

func (p *Patrol) evaluate(ctx context.Context, m scaling.Metric) {
	limited, cancel := context.WithTimeout(ctx, patrolTimeout)
	defer cancel()
	req := m.Request()
	req.Selected = func(selector string) error { return selected(m, selector) }
	if d := p.evaluator.Evaluate(limited, req); ctx.Err() == nil {
		p.report(m, d)
	}
}

// selected is the error that an HPA with this selector gets; nil if the labels match.
func selected(m scaling.Metric, text string) error {
	if selector, err := labels.Parse(text); err == nil && !selector.Matches(labels.Set(m.Labels)) {
		return notSelected(m, selector)
	}
	return nil
}

// schedule is the state of one Run.
type schedule struct {
	queue workqueue.TypedDelayingInterface[scaling.Ref]

	mu      sync.Mutex
	metrics map[scaling.Ref]scaling.Metric
}

// update replaces the metrics and queues the new and changed ones, spread over a period.
func (s *schedule) update(metrics []scaling.Metric, spread time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	previous := s.metrics
	s.metrics = make(map[scaling.Ref]scaling.Metric, len(metrics))
	for _, m := range metrics {
		s.metrics[m.Ref] = m
		if old, known := previous[m.Ref]; !known || metricChanged(old, m) {
			s.queue.AddAfter(m.Ref, phase(m.Ref, spread))
		}
	}
}

func (s *schedule) metric(ref scaling.Ref) (scaling.Metric, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	m, ok := s.metrics[ref]
	return m, ok
}

func metricChanged(a, b scaling.Metric) bool {
	return a.Policy != b.Policy || a.UID != b.UID || a.Generation != b.Generation || !maps.Equal(a.Labels, b.Labels)
}

// untilNext is the time until a metric's next evaluation. The times are fixed, so metrics
// that were delayed together spread out again.
func untilNext(m scaling.Metric, now time.Time) time.Duration {
	period := min(max(m.Policy.Interval, patrolMinInterval), patrolMaxInterval) + patrolSlack
	at := now.Add(-phase(m.Ref, period))
	return period - at.Sub(at.Truncate(period))
}

// phase is a metric's offset in [0, period). A weaker hash would cluster similar names.
func phase(ref scaling.Ref, period time.Duration) time.Duration {
	hash := sha256.Sum256([]byte(ref.Namespace + "/" + ref.Name))
	part := float64(binary.BigEndian.Uint32(hash[:])) / (1 << 32)
	return time.Duration(part * float64(period))
}
