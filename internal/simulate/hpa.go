package simulate

import (
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// hpa is the HPA controller, with buffers that every sync reuses.
type hpa struct {
	controller algorithm.Controller
	state      algorithm.State
	in         algorithm.Input
	values     []algorithm.Milli
	readyPods  []algorithm.Pod
}

func (r *run) startHPA() {
	h := &r.hpa
	h.controller = algorithm.DefaultController()
	// Real syncs are always a little late, so none is exactly one window after another.
	h.controller.DownscaleStabilization--
	h.in.Spec.Bounds = r.bounds
	if r.keda == nil && r.toZero {
		h.in.Spec.Bounds.Min = 0
		if r.replicas == 0 {
			h.state.Conditions.ScaledToZero.Status = algorithm.True
		}
	}
	b := hpabehavior.Effective(r.behavior)
	if r.behavior != nil {
		h.in.Spec.Behavior = &b
	}
	// The long memory is several times faster. It decides the same, unless the controller would
	// forget a scale event that the other direction's policies still count.
	h.controller.Differences.LongMemory = longestPeriod(b.ScaleUp) == longestPeriod(b.ScaleDown)
	for _, m := range r.metrics {
		target := algorithm.Target{AverageValue: m.target}
		if m.valueType {
			target = algorithm.Target{Value: m.target}
			h.readyPods = slices.Repeat([]algorithm.Pod{{Phase: algorithm.Running, Ready: algorithm.True}}, int(max(r.bounds.Max, r.replicas)))
		}
		h.in.Spec.Metrics = append(h.in.Spec.Metrics, algorithm.Metric{Source: algorithm.ExternalSource, Target: target})
	}
	h.in.Readings, h.values = make([]algorithm.Reading, len(r.metrics)), make([]algorithm.Milli, len(r.metrics))
}

func longestPeriod(rules algorithm.Rules) time.Duration {
	return algorithm.Behavior{ScaleUp: rules}.LongestPeriod()
}

var startingPod = []algorithm.Pod{{Phase: algorithm.Pending}}

// sync is one reconcile of the HPA.
func (r *run) sync() {
	r.nextSync += r.Sync
	h := &r.hpa
	if r.replicas > 0 || r.keda == nil { // KEDA's HPA is disabled at zero
		for i := range r.metrics {
			response := r.requestByHPA(i)
			h.values[i], h.in.Readings[i] = response.value, algorithm.Reading{Series: h.values[i : i+1], Err: response.err}
		}
	}
	h.in.Workload = algorithm.Workload{Scale: algorithm.Scale{Spec: r.replicas, Status: r.replicas}, Now: r.now, Pods: startingPod}
	if h.readyPods != nil && r.queue.ready > 0 {
		h.in.Workload.Pods = h.readyPods[:r.queue.ready]
	}
	r.scale(h.controller.Reconcile(h.in, &h.state).Replicas)
	if backlog := r.result.Backlog; r.load.HasJobs() && (len(backlog) == 0 || backlog[len(backlog)-1].Jobs != r.queue.waiting()) {
		r.result.Backlog = append(r.result.Backlog, Sample{r.now, r.queue.waiting()})
	}
}
