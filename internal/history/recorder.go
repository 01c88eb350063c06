package history

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Defaults of Options.
const (
	DefaultRetention = 24 * time.Hour
	DefaultBudget    = 64 << 20
)

const (
	// Heartbeat is how often an unchanged decision is written.
	Heartbeat  = time.Minute
	flushEvery = time.Second
	// checkEvery is how often the budget is checked, and a failed store retried.
	checkEvery = 10 * time.Second
	// batchSize is the number of objects per round trip.
	batchSize = 100
	// maxQueued limits the decisions between two flushes, and maxUnwritten those that wait for
	// a failed store, in total and per object.
	maxQueued             = 10_000
	maxUnwritten          = 20_000
	maxUnwrittenPerObject = 64
)

// Options configure a Recorder.
type Options struct {
	Store Store
	// Retention is how long decisions are kept. If it is 0, none are.
	Retention time.Duration
	// Budget is the size in bytes that all workloads share.
	Budget int
	// Cluster is cluster.Observer.Describe, or nil.
	Cluster func(ref decision.Ref, metric string) (w *observed.Workload, gone bool)
	Log     *slog.Logger
}

// Recorder writes decisions in the background and reads them back. It is safe for concurrent use.
type Recorder struct {
	Options
	// Local returns this pod's last decisions, for reads without the store. Set it before the
	// first read.
	Local func() []decision.Decision

	mu      sync.Mutex
	queue   []*decision.Decision
	failure error // of the last write
	refused bool  // the budget had no room for a workload

	flushing  sync.Mutex // guards the rest
	unwritten map[decision.Ref][]Record
	waiting   int // records in unwritten
	workloads int // in the store
	checked   time.Time
}

// NewRecorder returns a recorder, which writes while Run runs.
func NewRecorder(o Options) *Recorder {
	if o.Cluster == nil {
		o.Cluster = func(decision.Ref, string) (*observed.Workload, bool) { return nil, false }
	}
	return &Recorder{Options: o, Local: func() []decision.Decision { return nil }, unwritten: map[decision.Ref][]Record{}}
}

// OnDecision is for scaling.Options. It takes no lock unless the decision has changed.
func (r *Recorder) OnDecision(before, d *decision.Decision) {
	if r.Retention == 0 || unchanged(before, d) || unknownObject(d) {
		return
	}
	queued := *d
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.queue) < maxQueued {
		r.queue = append(r.queue, &queued)
	}
}

func unchanged(a, b *decision.Decision) bool {
	const beat = int64(Heartbeat / time.Second)
	return a.At.Unix()/beat == b.At.Unix()/beat && a.Mode == b.Mode && a.Bounds == b.Bounds &&
		a.Running == b.Running && a.Current == b.Current && a.Replicas == b.Replicas && a.Recommended == b.Recommended &&
		a.Awake == b.Awake && a.Over == b.Over && a.Companion == b.Companion && a.Fallback == b.Fallback &&
		a.Degraded == b.Degraded && a.Stale == b.Stale && a.Swallowed == b.Swallowed && a.Stranded == b.Stranded &&
		(a.Err == nil) == (b.Err == nil) && (a.Held == nil) == (b.Held == nil) &&
		a.Stabilized.Reason == b.Stabilized.Reason && a.Limited.Reason == b.Limited.Reason &&
		slices.EqualFunc(a.Basis.Readings, b.Basis.Readings, func(x, y decision.Reading) bool { return x.Value == y.Value && x.Error == y.Error })
}

// unknownObject reports a request for a name that is not in the cluster, which must not use up
// the budget.
func unknownObject(d *decision.Decision) bool {
	return d.Key.Target == "" && errors.Is(d.Err, decision.ErrUnobserved)
}

// Run writes until the context ends, and then once more. It logs failures and returns nil.
func (r *Recorder) Run(ctx context.Context) error {
	ticker := time.NewTicker(flushEvery)
	defer ticker.Stop()
	for {
		select {
		case now := <-ticker.C:
			r.Flush(ctx, now)
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushEvery)
			r.Flush(last, time.Now())
			cancel()
			return nil
		}
	}
}

// Flush writes the queued decisions. After a failure it keeps them for a later attempt.
func (r *Recorder) Flush(ctx context.Context, now time.Time) {
	r.flushing.Lock()
	defer r.flushing.Unlock()
	r.mu.Lock()
	queue, failure := r.queue, r.failure
	r.queue = nil
	r.mu.Unlock()
	for _, d := range queue {
		r.enqueue(d)
	}
	due := now.Sub(r.checked) >= checkEvery
	if r.waiting == 0 || failure != nil && !due {
		return
	}
	err := r.write(ctx, now, due)
	switch {
	case ctx.Err() != nil:
		return
	case err != nil && (failure == nil || err.Error() != failure.Error()):
		r.Log.Warn("failed to write decision history; scaling is not affected", "error", err)
	case err == nil && failure != nil:
		r.Log.Info("writing decision history again")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failure = err
}

func (r *Recorder) enqueue(d *decision.Decision) {
	record, _ := r.describe(d.Key.Ref, capture(d))
	records := r.unwritten[d.Key.Ref]
	if n := len(records); n >= maxUnwrittenPerObject || n > 0 && r.waiting >= maxUnwritten {
		records, r.waiting = slices.Delete(records, 0, 1), r.waiting-1
	}
	if r.waiting < maxUnwritten {
		r.unwritten[d.Key.Ref], r.waiting = append(records, record), r.waiting+1
	}
}

// describe adds the cluster's present view to a record, and reports whether its object is gone.
func (r *Recorder) describe(object decision.Ref, record Record) (Record, bool) {
	w, gone := r.Cluster(object, record.Metric)
	record.observe(w)
	return record, gone
}

func (r *Recorder) write(ctx context.Context, now time.Time, check bool) error {
	if check {
		r.checked = now
		count, err := r.Store.prune(ctx, now.Add(-r.Retention))
		if err != nil {
			return err
		}
		r.workloads = count
	}
	for objects := range slices.Chunk(slices.Collect(maps.Keys(r.unwritten)), batchSize) {
		heads, err := r.Store.heads(ctx, objects)
		if err != nil {
			return err
		}
		var updates []update
		for i, object := range objects {
			if len(heads[i]) > 0 || r.admit() {
				share := min(maxShare, max(minShare, r.Budget/max(1, r.workloads)))
				updates = append(updates, plan(object, heads[i], r.unwritten[object], share, r.Retention))
			}
		}
		if len(updates) > 0 {
			if err := r.Store.write(ctx, updates, now, r.Retention); err != nil {
				return err
			}
		}
		for _, object := range objects {
			r.waiting -= len(r.unwritten[object])
			delete(r.unwritten, object)
		}
	}
	return nil
}

// admit reports whether the budget has room for another workload, and counts it.
func (r *Recorder) admit() bool {
	fits := r.workloads < r.Budget/minShare
	if fits {
		r.workloads++
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !fits && !r.refused {
		r.Log.Warn("decision history omits workloads; scaling is not affected", "error", r.budgetError())
	}
	r.refused = !fits
	return fits
}

func (r *Recorder) budgetError() error {
	return fmt.Errorf("the history has room for only %d workloads; raise --history-max-mib", r.Budget/minShare)
}
