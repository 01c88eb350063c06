package simulate

import (
	"math"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// served is the state of one metric during a run.
type served struct {
	// polled is the response to KEDA's last poll.
	polled response
	// The rest is for a metric that Dashpot serves. active is its last response.
	stepper  decision.Stepper
	outcomes []decision.Outcome
	active   bool
	// watchEvery is how often a push stream reads the source. It is 0 for after every change.
	watchEvery time.Duration
}

func (r *run) startMetrics() {
	r.served = make([]served, len(r.metrics))
	for i, m := range r.metrics {
		if m.policy == nil {
			continue
		}
		obs := decision.Observation{
			Native: r.keda == nil, Revision: 1, Bounds: r.bounds, ToZero: r.toZero, ValueType: m.valueType, OtherWakes: true,
			HPA: decision.HPA{
				Tolerance: hpabehavior.Effective(r.behavior).Tolerance(), Opaque: hpabehavior.Overrides(r.behavior), Others: len(r.metrics) > 1,
			},
		}
		if !m.valueType {
			obs.HPA.Target = m.target
		}
		if r.keda != nil {
			obs.Cooldown = r.keda.cooldown
		}
		if m.policy.Companion {
			obs.HPA.Opaque, obs.Siblings.StepWait = hpabehavior.ScaleDownOverrides(r.behavior), hpabehavior.StepWait(r.behavior)
		}
		s := &r.served[i]
		s.stepper.In, s.outcomes = decision.Input{Policy: m.policy, Observation: obs}, make([]decision.Outcome, len(m.policy.Triggers))
		if slices.ContainsFunc(m.policy.Triggers, func(t decision.Trigger) bool { return t.Costly }) {
			s.watchEvery = m.policy.Interval
		}
	}
}

// evaluate does what scaling.Evaluator does around a step, with a store that never fails.
func (r *run) evaluate(metric int, forceRead bool) response {
	m, s := &r.metrics[metric], &r.served[metric]
	in := &s.stepper.In
	in.Now, in.Elapsed, in.Outcomes = time.Unix(0, int64(r.now)), r.now-in.Record.Clock, nil
	in.Observation.Spec, in.Observation.Status = r.replicas, r.replicas
	in.Observation.HPA.ScaledToZero = r.hpa.state.Conditions.ScaledToZero.Status == algorithm.True
	due := forceRead || len(in.Record.Readings) == 0 || r.now-in.Record.ReadAt >= m.policy.Interval
	switch {
	case m.policy.Companion:
		r.observeSiblings(&in.Observation.Siblings)
		if due && !r.idle() {
			s.outcomes[0], in.Outcomes = r.readSiblings(), s.outcomes
		}
	case due:
		for i, input := range m.inputs {
			value, active := r.read(input)
			s.outcomes[i] = decision.Outcome{Value: value, Activity: decision.ActivityOf(active)}
			if math.IsNaN(value) {
				s.outcomes[i] = decision.Outcome{Err: decision.ErrNoData}
			}
		}
		in.Outcomes = s.outcomes
	}
	if s.stepper.Run(); s.stepper.Changed {
		in.Record = s.stepper.Record
	}
	d := &s.stepper.Decision
	s.active = d.Err == nil && d.Active
	return response{d.Value, s.active, d.Err}
}

func (r *run) observeSiblings(siblings *decision.Siblings) {
	active := false
	for i := range r.metrics {
		active = active || !r.metrics[i].isCompanion() && r.served[i].polled.active
	}
	siblings.Activity, siblings.CooldownLeft = decision.ActivityOf(active), max(0, r.lastActive+r.keda.cooldown-r.now)
}

// readSiblings returns the metric that needs the most replicas, as the scaledobject source does.
func (r *run) readSiblings() decision.Outcome {
	result, most, active := decision.Outcome{Spec: r.replicas}, -1.0, false
	for i := range r.metrics {
		m := &r.metrics[i]
		if m.isCompanion() {
			continue
		}
		response := r.requestByHPA(i)
		if response.err != nil {
			return decision.Outcome{Err: response.err}
		}
		value := response.value.Float()
		if m.valueType {
			value = response.value.Times(max(1, r.replicas)).Float()
		}
		if needed := value / m.target.Float(); needed > most {
			most, result.Value, result.Target = needed, value, m.target
		}
		active = active || response.active
	}
	result.Activity = decision.ActivityOf(active)
	return result
}

// watch models the push streams: an inactive trigger's source is read until it is active.
func (r *run) watch() {
	for i := range r.metrics {
		s := &r.served[i]
		if !r.metrics[i].push || s.active || s.watchEvery > 0 && r.now%s.watchEvery != 0 {
			continue
		}
		above := slices.ContainsFunc(r.metrics[i].inputs, func(input int) bool {
			_, active := r.read(input)
			return active
		})
		if above && r.evaluate(i, true).active && r.replicas == 0 {
			r.activate()
		}
	}
}

func (r *run) nextWatch() time.Duration {
	next := never
	for i := range r.metrics {
		switch s := &r.served[i]; {
		case !r.metrics[i].push || s.active:
		case s.watchEvery > 0:
			next = min(next, r.now.Truncate(s.watchEvery)+s.watchEvery)
		default: // every sample is an event already
			next = min(next, r.queue.nextArrival())
		}
	}
	return next
}
