package scaling

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/fetch"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
)

// Options configure an Evaluator. Source, Store and Observer are required.
type Options struct {
	Source   Source
	Store    Store
	Observer Observer
	// OnDecision receives every decision and the previous one of the same policy, which is
	// zero if there was none. It must not block, and must not modify or keep its arguments.
	OnDecision func(before, d *Decision)
	// Patience is how long a request waits for a source. The default is 500 ms.
	Patience time.Duration
	// ReadTimeout limits a read, which continues in the background. The default is 3 s.
	// A longer Policy.ReadTimeout takes precedence.
	ReadTimeout time.Duration
	// MaxPolicies limits the number of tracked policies. The default is 200,000.
	MaxPolicies int
	// MaxPerNamespace limits the tracked policies of one namespace. 0 means no limit.
	MaxPerNamespace int
	// ForgetAfter evicts a policy after this long without a request, and is added to the TTL
	// of its record. It must exceed the time between requests. The default is one hour.
	ForgetAfter time.Duration
}

// maxSwaps limits the compare-and-swap attempts for one change.
const maxSwaps = 10

var errConflict = fmt.Errorf("%d attempts conflicted with other writes", maxSwaps)

// Evaluator makes scaling decisions. It is safe for concurrent use.
type Evaluator struct {
	records     Store
	observer    Observer
	onDecision  func(before, d *Decision)
	readTimeout time.Duration
	memory      *memory
	reads       *fetch.Group[*state]
	writeBack   *writeBack
}

// NewEvaluator returns an evaluator. Call Close at shutdown.
func NewEvaluator(o Options) *Evaluator {
	if o.OnDecision == nil {
		o.OnDecision = func(_, _ *Decision) {}
	}
	m := newMemory(cmp.Or(o.MaxPolicies, 200_000), o.MaxPerNamespace, cmp.Or(o.ForgetAfter, time.Hour))
	return &Evaluator{
		records: o.Store, observer: o.Observer, onDecision: o.OnDecision, memory: m,
		readTimeout: cmp.Or(o.ReadTimeout, 3*time.Second),
		reads:       fetch.NewGroup[*state](o.Source, cmp.Or(o.Patience, 500*time.Millisecond)),
		writeBack:   &writeBack{store: o.Store, memory: m},
	}
}

// Close stops the background write-back and stores any state that only this process has.
// Call it after the last request and before closing the store.
func (e *Evaluator) Close(ctx context.Context) error { return e.writeBack.flush(ctx) }

// Request identifies the decision to make.
type Request struct {
	Ref    Ref
	Policy *Policy
	// UID is the object's UID, for use if the observer does not know it.
	UID string
	// Outcomes are metric values that the caller has just read, one per trigger. If it is
	// nil, or a trigger needs the workload, the evaluator reads the triggers itself.
	Outcomes []Outcome
	// OnFile accepts cached values of a running workload up to Policy.MaxReadingAge,
	// instead of Policy.Interval.
	OnFile bool
	// ActivityOnly says that the caller ignores the value. A ScaledJob, which otherwise
	// reads on every request, may then use the cached one.
	ActivityOnly bool
	// Poked marks an activation request, for which a companion reads an idle workload's metrics.
	Poked bool
	// Selected, if not nil, returns an error for an HPA metric selector that does not match.
	Selected func(selector string) error
}

// Evaluate always returns a decision; Decision.Err says whether it may be served. If a
// source is slower than Options.Patience, the decision uses cached values. A policy beyond
// a quota is treated as invalid, and is neither tracked nor passed to OnDecision.
func (e *Evaluator) Evaluate(ctx context.Context, req Request) Decision {
	v := e.begin()
	defer v.end()
	return *v.run(ctx, &req)
}

// Answer is the part of a decision that is sent to KEDA or the HPA.
type Answer struct {
	Value  algorithm.Milli
	Active bool
	// Err invalidates the other fields.
	Err error
	// Unread is true once after each failed read by this process, so a retry sees false.
	Unread bool
}

// Answer is like Evaluate, but does not copy the 1.4 KB decision to the caller's stack.
func (e *Evaluator) Answer(ctx context.Context, req Request) Answer {
	v := e.begin()
	defer v.end()
	d := v.run(ctx, &req)
	return Answer{d.Value, d.Active, d.Err, v.reportFailedRead()}
}

// Decisions returns the last decision of every tracked policy.
func (e *Evaluator) Decisions() []Decision { return e.memory.decisions(e.memory.idle) }

// currentFor is well above KEDA's default polling interval of 30 s.
const currentFor = 10 * time.Minute

// Current returns the Decisions of the last 10 minutes. Older ones belong to policies that
// were edited or deleted, or that another Dashpot pod serves.
func (e *Evaluator) Current() []Decision { return e.memory.decisions(currentFor) }

// Forget clears the stabilization windows, scale events and cooldown of an object's
// policies. It returns the number of records cleared.
func (e *Evaluator) Forget(ctx context.Context, namespace, name string) (int, error) {
	forgotten := 0
	for _, d := range e.Decisions() {
		if d.Key.Namespace != namespace || d.Key.Name != name {
			continue
		}
		if err := e.forget(ctx, d.Key); err != nil {
			return forgotten, fmt.Errorf("reset the scaling state of %s: %w", d.Key, err)
		}
		forgotten++
	}
	return forgotten, nil
}

func (e *Evaluator) forget(ctx context.Context, key Key) error {
	for range maxSwaps {
		loaded, err := e.records.Load(ctx, key)
		if err != nil {
			return err
		}
		last := loaded.Record
		if last == nil {
			var view keystate.View
			e.memory.update(key, func(s *slot, now time.Time) { s.Local(&view, now) })
			view.Record.Clock = view.Clock()
			last = &view.Record
		}
		// The cleared record must outlive other pods' copies of the old one.
		swapped, err := e.records.Swap(ctx, key, loaded.Version, last.Cleared(loaded.Now), max(time.Hour, e.memory.idle+sweepEvery))
		if err != nil {
			return err
		}
		if swapped {
			e.memory.forget(key)
			return nil
		}
	}
	return fmt.Errorf("%w; try again", errConflict)
}
