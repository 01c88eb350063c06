package scaling

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/fetch"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
)

// prefersCache reports whether the request leaves reading to the HPA's requests.
func (q *subject) prefersCache() bool { return q.onFile && q.obs.Spec > 0 }

// flightID includes the queries, so that an edited policy starts a read of its own.
func (q *subject) flightID() string {
	var id strings.Builder
	id.WriteString(q.key.String())
	for _, t := range q.policy.Triggers {
		id.WriteString("\x00" + t.Query.Server() + "\x00" + t.ReadingID())
	}
	return id.String()
}

// cached reports whether the record has a reading, of any age, for every trigger.
func (st *state) cached(q *subject) bool {
	return st.Reliable() && q.policy.Matches(st.Record.Readings, q.obs.Spec)
}

// expired reports whether the cached readings are missing or due for a refresh.
func (st *state) expired(q *subject) bool {
	age := st.Clock() - st.Record.ReadAt
	return !st.cached(q) || age >= q.policy.Interval && (!q.prefersCache() || age > q.policy.MaxReadingAge())
}

// shouldRead makes all pods together read once per interval. After a failure each pod
// tries once per interval, because the fault may be local to another pod. That does not
// apply to a companion, for which KEDA reads.
func (st *state) shouldRead(q *subject) bool {
	if st.failure.Within(q.policy.Interval, st.At) {
		return !st.cached(q)
	}
	return st.expired(q) || st.Record.Failing() && !q.prefersCache() && !q.policy.Companion
}

// peerLimit is how long another pod's reading outranks this pod's failures.
func peerLimit(p *Policy) time.Duration { return min(p.MaxReadingAge(), p.Interval+GapLimit) }

// peerCanRead reports whether another pod has read the source since this one began to fail.
func (st *state) peerCanRead(p *Policy) bool {
	return st.failure.Within(peerLimit(p), st.At) && st.Reliable() && !st.Record.Failing() &&
		st.Record.GoodAt > st.failure.GoodAt && st.Clock()-st.Record.GoodAt <= peerLimit(p)
}

// readRequired reports whether the response is an error unless a read finishes: there are
// no replicas to hold and no usable readings. With a long pollingInterval that is true at
// every poll, and without a longer wait a slow source would never activate the workload.
func (v *evaluation) readRequired() bool {
	missing := v.Pending.Has(keystate.AgeUnknown) || len(v.Record.Readings) == 0
	return v.obs.Spec == 0 && !v.obs.OpenLoop && (missing || v.Clock()-v.Record.ReadAt > v.policy.MaxReadingAge())
}

// readsExpireBetweenPolls reports whether a slow source works, but KEDA polls a workload at
// zero so rarely that the result of a background read would be too old again.
func (v *evaluation) readsExpireBetweenPolls() bool {
	return v.readRequired() && !v.obs.Native && len(v.Record.Readings) > 0 && !v.Record.Failing() && v.policy.ReadTimeout() > 0
}

func (v *evaluation) timeout() time.Duration { return max(v.readTimeout, v.policy.ReadTimeout()) }

// startRead joins or starts a read, which outlives the request.
func (v *evaluation) startRead(force bool) *fetch.Flight[*state] {
	detached := &evaluation{Evaluator: v.Evaluator, subject: v.subject, state: v.state}
	queries := v.policy.Queries(v.key.Ref, &v.obs)
	return v.reads.Join(v.flightID(), queries, v.timeout(), func(ctx context.Context, read func() []Outcome) *state {
		if force || !detached.adoptConcurrentRead() {
			detached.storeRead(ctx, read())
		}
		return &detached.state
	})
}

// awaitRead waits briefly for a read, and reports whether it finished.
func (v *evaluation) awaitRead(ctx context.Context, force bool) bool {
	flight := v.startRead(force) //nolint:contextcheck // other requests share the read
	if !v.reads.Wait(ctx, flight, v.readRequired()) {
		return false
	}
	v.state = *flight.Result
	v.Advance(time.Now())
	return true
}

// decideOnNewRead waits for a whole read, as KEDA's own scalers do. The trigger's timeout
// replaces the request's deadline, which is the server's own: KEDA sets none.
func (v *evaluation) decideOnNewRead(ctx context.Context, force bool) {
	v.state = *v.startRead(force).Await() //nolint:contextcheck // other requests share the read
	v.Advance(time.Now())
	v.catchUp()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), v.readTimeout)
	defer cancel()
	v.commit(ctx, nil, false)
}

// decideCompanion reads sparingly, because the other triggers' sources may bill per call.
// IsActive never reads: it follows GetMetrics, whose read may be in flight on another pod.
func (v *evaluation) decideCompanion(ctx context.Context, req *Request) {
	switch idle := v.obs.Idle(); {
	case v.obs.CompanionOff() != 0:
	case idle && req.Poked:
		v.decideOnNewRead(ctx, true)
		return
	case !idle && !req.ActivityOnly && v.shouldRead(&v.subject) && !v.awaitRead(ctx, false):
		v.Advance(time.Now())
	}
	v.commit(ctx, nil, false)
}

// adoptConcurrentRead uses a read that has finished since the load, if there is one.
func (v *evaluation) adoptConcurrentRead() bool {
	if !v.Reliable() {
		return false
	}
	latest := state{storeErr: v.storeErr}
	v.memory.update(v.key, func(s *slot, now time.Time) {
		latest.View, latest.failure = s.Latest(&v.View, now), s.reads.Failure
	})
	if latest.shouldRead(&v.subject) {
		return false
	}
	v.state = latest
	return true
}

// storeRead decides on new outcomes, with the workload as it is after the read.
func (v *evaluation) storeRead(ctx context.Context, outcomes []Outcome) {
	for i := range outcomes {
		if v.policy.Triggers[i].NeedsWorkload() {
			outcomes[i].Spec = v.obs.Spec
		}
	}
	if obs, err := v.observer.Observe(ctx, v.key.Ref, v.policy.Metric); err == nil && obs.Target == v.key.Target {
		v.obs = obs
	}
	v.catchUp()
	v.Advance(time.Now())
	v.commit(ctx, outcomes, v.policy.Companion && v.obs.Idle()) // an activation request must not lose to a cached 0
	if len(v.step.In.Outcomes) > 0 {
		v.memory.update(v.key, func(s *slot, _ time.Time) { s.reads.Unreported = v.step.Record.ReadAt })
	}
}

// dropLocalFailure notes whether this pod could read. It returns the outcomes, or nil if
// they all failed while another pod can read the source.
func (v *evaluation) dropLocalFailure(ctx context.Context, outcomes []Outcome) []Outcome {
	if len(outcomes) == 0 {
		return nil
	}
	var failure fetch.Failure
	if slices.ContainsFunc(outcomes, func(o Outcome) bool { return o.Fault() != nil }) {
		failure = fetch.Failure{At: time.Now(), GoodAt: v.Record.GoodAt}
		if v.failure.Within(peerLimit(v.policy), failure.At) {
			failure.GoodAt = v.failure.GoodAt
		}
	}
	if failure != v.failure {
		v.memory.update(v.key, func(s *slot, _ time.Time) { s.reads.Failure = failure })
	}
	if !anyValue(outcomes) && v.peerCanRead(v.policy) {
		v.load(ctx) // the other pod may have read again while this read timed out
		return nil
	}
	return outcomes
}

// preferCached reports whether the readings of the pod that won a conflict are at least
// as good as these outcomes.
func (v *evaluation) preferCached(outcomes []Outcome, newest bool) bool {
	return !v.expired(&v.subject) && (!anyValue(outcomes) || !newest && !v.Record.Failing())
}

func anyValue(outcomes []Outcome) bool {
	return slices.ContainsFunc(outcomes, func(o Outcome) bool { return o.Fault() == nil })
}

// reportFailedRead computes Answer.Unread. Inlining would enlarge every request's stack.
//
//go:noinline
func (v *evaluation) reportFailedRead() (first bool) {
	if !v.step.Decision.Degraded && v.step.Record.Failing() {
		v.memory.update(v.key, func(s *slot, _ time.Time) { first = s.reads.Report(v.step.Record.ReadAt) })
	}
	return first
}
