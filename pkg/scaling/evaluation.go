package scaling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/fetch"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/registry"
)

// evaluation is one request in flight. It is pooled and changed in place: each request
// runs on a new goroutine, and growing its stack for these 3 KB takes longer than the
// decision (see BenchmarkEvaluate).
type evaluation struct {
	*Evaluator
	subject
	state

	step     decision.Stepper
	previous Decision
}

// subject is what a request is about.
type subject struct {
	key    Key
	policy *Policy
	obs    Observation
	onFile bool // Request.OnFile
}

// state is a request's copy of what is known about its key.
type state struct {
	keystate.View
	version  Version
	failure  fetch.Failure
	storeErr error // why the view is offline
}

var evaluations = sync.Pool{New: func() any { return new(evaluation) }}

func (e *Evaluator) begin() *evaluation {
	v, _ := evaluations.Get().(*evaluation) // the pool holds no other type
	v.Evaluator = e
	return v
}

func (v *evaluation) end() {
	*v = evaluation{}
	evaluations.Put(v)
}

// run makes, registers and reports a decision, which is valid until end.
func (v *evaluation) run(ctx context.Context, req *Request) *Decision {
	cost := req.Policy.Places()
	overQuota := v.memory.admit(registry.Name{Ref: req.Ref, Record: req.Policy.Record}, cost)
	v.decide(ctx, req, overQuota)
	if overQuota == nil && v.memory.decided(&v.step.Decision, cost, &v.previous) {
		v.onDecision(&v.previous, &v.step.Decision)
	}
	return &v.step.Decision
}

func (v *evaluation) decide(ctx context.Context, req *Request, overQuota error) {
	if err := cmp.Or(v.observe(ctx, req), overQuota); err != nil {
		v.memory.interrupted(v.key)
		v.refuse(err)
		return
	}
	if err := v.refresh(ctx); err != nil {
		v.refuse(err)
		return
	}
	if v.policy.Companion {
		v.decideCompanion(ctx, req)
		return
	}
	// The caller cannot have read triggers that need the workload, so those force a read.
	provided := req.Outcomes != nil
	if provided && !slices.ContainsFunc(v.policy.Triggers, Trigger.NeedsWorkload) {
		v.commit(ctx, req.Outcomes, true)
		return
	}
	// KEDA starts jobs for every value it gets, so a cached one would start them twice.
	if job := v.obs.Job && !req.ActivityOnly; job || v.readsExpireBetweenPolls() {
		v.decideOnNewRead(ctx, job)
		return
	}
	if (provided || v.shouldRead(&v.subject)) && !v.awaitRead(ctx, provided) {
		v.Advance(time.Now())
		if v.readRequired() && ctx.Err() == nil {
			if err := v.refresh(ctx); err != nil { // another pod's read may have finished
				v.refuse(err)
				return
			}
		}
	}
	v.commit(ctx, nil, false)
}

// observe sets the subject, and returns an error if the request cannot be served.
func (v *evaluation) observe(ctx context.Context, req *Request) (err error) {
	v.policy, v.onFile = req.Policy, req.OnFile
	v.obs, err = v.observer.Observe(ctx, req.Ref, req.Policy.Metric)
	v.obs.UID = cmp.Or(v.obs.UID, req.UID)
	v.key = Key{Ref: req.Ref, Target: v.obs.Target, Record: req.Policy.Record}
	if req.Policy.Invalid != nil {
		return req.Policy.Invalid
	}
	if err == nil && req.Selected != nil {
		err = req.Selected(v.obs.HPA.Selector)
	}
	return cmp.Or(err, unservable(req.Policy, &v.obs))
}

// refuse holds the replica count for an invalid policy, and passes other errors on.
func (v *evaluation) refuse(err error) {
	if v.policy.Invalid != nil || errors.Is(err, ErrBadPolicy) || errors.Is(err, ErrTooMany) {
		invalid := *v.policy
		invalid.Invalid, v.policy = err, &invalid
		v.Now = time.Now()
		v.stepOn(nil)
		return
	}
	v.step.Decision = Decision{
		Key: v.key, Mode: v.policy.Mode(), At: time.Now(), Native: v.obs.Native, Decider: -1,
		Err: err, HPA: v.obs.HPA, Warnings: v.policy.Warnings,
	}
}

// unservable returns why a valid policy does not fit this object.
func unservable(p *Policy, obs *Observation) error {
	switch {
	case p.Companion && obs.CompanionOff() != 0: // the step reports it
	case obs.ValueType && (obs.Native || p.Mode() == Stabilised || slices.ContainsFunc(p.Triggers, Trigger.NeedsWorkload)):
		return fmt.Errorf("%w: metricType Value cannot be served with behavior, with a cpu or memory source, or to a plain HPA; use AverageValue", ErrBadPolicy)
	case obs.Job && p.Stabilised():
		return fmt.Errorf("%w: behavior does not apply to a ScaledJob; remove it", ErrBadPolicy)
	}
	return nil
}

// refresh updates the record and the observation. It fails only if the context has ended.
func (v *evaluation) refresh(ctx context.Context) error {
	v.load(ctx)
	v.catchUp()
	return context.Cause(ctx)
}

func (v *evaluation) load(ctx context.Context) {
	if v.obs.Job {
		v.loadLocal()
		return
	}
	sent := time.Now()
	switch loaded, err := v.records.Load(ctx, v.key); {
	case err == nil:
		v.memory.update(v.key, func(s *slot, now time.Time) {
			s.Loaded(keystate.Reply{Record: loaded.Record, Now: loaded.Now, Sent: sent}, &v.View, now)
			v.version, v.failure, v.storeErr = loaded.Version, s.reads.Failure, nil
		})
	case !canceled(ctx):
		v.loadLocal()
		v.storeFailed(err)
	}
}

func (v *evaluation) loadLocal() {
	v.memory.update(v.key, func(s *slot, now time.Time) {
		s.Local(&v.View, now)
		v.version, v.failure = "", s.reads.Failure
	})
}

func (v *evaluation) storeFailed(err error) {
	v.storeErr = err
	v.GoOffline()
	v.memory.interrupted(v.key)
}

// canceled reports whether the caller has gone, in which case an error says nothing about
// the store. An expired deadline is different: it is the server's own, and KEDA still waits.
func canceled(ctx context.Context) bool { return errors.Is(ctx.Err(), context.Canceled) }

func (v *evaluation) catchUp() {
	v.obs.CatchUp(&v.Record, v.policy, v.Clock(), v.Pending.Has(keystate.AgeUnknown))
}

// commit steps and stores the result. After a conflict it steps again on the winner's
// record. newest is true if the outcomes are known to be newer than any cached value.
func (v *evaluation) commit(ctx context.Context, outcomes []Outcome, newest bool) {
	outcomes = v.dropLocalFailure(ctx, outcomes)
	for range maxSwaps {
		v.stepOn(outcomes)
		if !v.step.Changed {
			return
		}
		done, conflict := v.store(ctx)
		if done {
			return
		}
		if conflict && v.preferCached(outcomes, newest) {
			outcomes = nil
		}
	}
	v.stepOn(nil)
}

// store saves the step's record. Unless it is done, it prepares the state for another
// step: the winner's record after a conflict, or offline after an error.
func (v *evaluation) store(ctx context.Context) (done, conflict bool) {
	ttl := v.policy.Retention() + v.memory.idle
	if !v.Offline && !v.obs.Job {
		switch swapped, err := v.records.Swap(ctx, v.key, v.version, v.step.Record, ttl); {
		case err != nil && canceled(ctx):
			return true, false
		case err != nil:
			v.storeFailed(err)
			return false, false
		case !swapped:
			v.load(ctx)
			v.catchUp()
			return false, true
		}
	}
	v.memory.update(v.key, func(s *slot, now time.Time) {
		s.Stepped(&v.step.Record, &v.View, now)
		if v.Offline {
			s.expires = now.Add(ttl)
		}
	})
	v.version = ""
	if v.Offline {
		v.writeBack.schedule()
	}
	return true, false
}

func (v *evaluation) stepOn(outcomes []Outcome) {
	in := &v.step.In
	in.Key, in.Policy, in.Observation, in.Outcomes = v.key, v.policy, v.obs, outcomes
	in.StoreErr = v.storeErr
	v.Fill(in)
	v.step.Run()
}
