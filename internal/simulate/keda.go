package simulate

import (
	"slices"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// response is what a scaler or metrics adapter returns for one metric.
type response struct {
	value  algorithm.Milli
	active bool
	err    error
}

func (r *run) request(metric int) response {
	m := &r.metrics[metric]
	if m.policy != nil {
		return r.evaluate(metric, false)
	}
	value, active := r.read(m.inputs[0])
	milli, err := algorithm.NearestMilli(value)
	return response{milli, active, err}
}

func (r *run) requestByHPA(metric int) response {
	if r.metrics[metric].cached && r.now > 0 {
		return r.served[metric].polled
	}
	return r.request(metric)
}

// polls reports whether KEDA's scale loop reads the triggers. Since 2.21, it does so only if it
// needs the result.
func (w *Workload) polls() bool {
	return w.keda != nil && (w.toZero || slices.ContainsFunc(w.metrics, func(m metric) bool { return m.cached }))
}

// poll is one turn of KEDA's scale loop. Source: scale_scaledobjects.go, RequestScale.
func (r *run) poll() {
	r.nextPoll += r.keda.poll
	active, failed := false, false
	for i := range r.metrics {
		r.served[i].polled = r.request(i)
		active, failed = active || r.served[i].polled.active, failed || r.served[i].polled.err != nil
	}
	switch {
	case active && (r.idle() || !failed):
		r.activate()
	case active || failed:
	case r.toZero && r.replicas > r.keda.idle && r.now-r.lastActive >= r.keda.cooldown:
		r.scale(r.keda.idle)
	}
}

func (r *run) idle() bool { return r.replicas < r.bounds.Min }

func (r *run) activate() {
	r.lastActive = r.now
	if r.idle() {
		r.scale(r.bounds.Min)
	}
}
