package process

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// ShowPolicies adds gauges of decisions, of each policy's last. They are asked for at each
// scrape, so a policy that is not among them any more has no series.
func (m *Metrics) ShowPolicies(decisions func() []scaling.Decision) {
	m.registry.MustRegister(newPolicyCollector(decisions))
}

// policyCollector makes gauges of decisions. What a decision does not know has no
// sample: it would read as 0.
type policyCollector struct {
	decisions                                                               func() []scaling.Decision
	reading, recommended, decided, current, active, held, failing, degraded *prometheus.Desc
	byDependency                                                            *prometheus.Desc
}

func newPolicyCollector(decisions func() []scaling.Decision) *policyCollector {
	gauge := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("dashpot_policy_"+name, help, []string{"namespace", "kind", "name", "record"}, nil)
	}
	return &policyCollector{
		decisions:   decisions,
		reading:     gauge("reading", "Latest metric value of the trigger with the highest replica recommendation."),
		recommended: gauge("recommended_replicas", "Recommended replicas, before stabilization windows, scaling policies and bounds."),
		decided:     gauge("decided_replicas", "Desired replicas, after stabilization windows, scaling policies and bounds."),
		current:     gauge("current_replicas", "Current replicas of the scale target."),
		active:      gauge("active", "1 if the workload is reported as active, 0 if it may scale to zero."),
		held:        gauge("held", "1 if the replica count is held because of a failure."),
		failing:     gauge("failing", "1 if the last request returned an error instead of a metric value."),
		degraded:    gauge("degraded", "1 if the state store or the Kubernetes API server is unavailable. Triggers with a behavior then do not scale down."),
		byDependency: prometheus.NewDesc("dashpot_degraded_policies",
			"Number of policies whose last decision was made while a dependency (store or api_server) was unavailable.", []string{"dependency"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (c *policyCollector) Describe(descs chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.reading, c.recommended, c.decided, c.current, c.active, c.held, c.failing, c.degraded, c.byDependency} {
		descs <- d
	}
}

// Collect implements prometheus.Collector.
func (c *policyCollector) Collect(samples chan<- prometheus.Metric) {
	var withoutStore, withoutAPIServer float64
	for _, d := range latest(c.decisions()) {
		if d.Native && errors.Is(d.Err, scaling.ErrUnobserved) { // no HPA asks for it, or not yet
			continue
		}
		send := func(desc *prometheus.Desc, value float64) {
			samples <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, d.Key.Namespace, d.Key.Kind, d.Key.Name, d.Key.Record)
		}
		send(c.failing, flag(d.Err != nil))
		send(c.degraded, flag(d.Degraded || d.Stale))
		withoutStore += flag(d.Degraded)
		withoutAPIServer += flag(d.Stale)
		if d.Decider >= 0 && d.Decider < len(d.Basis.Readings) {
			send(c.reading, d.Basis.Readings[d.Decider].Value)
		}
		if d.Decider >= 0 || d.Fallback {
			send(c.recommended, float64(d.Recommended))
		}
		if d.Err != nil {
			continue
		}
		send(c.decided, float64(d.Replicas))
		running := d.Running
		if d.OpenLoop { // nobody sees what runs
			running = d.Current
		}
		send(c.current, float64(running))
		send(c.active, flag(d.Active))
		send(c.held, flag(d.Held != nil))
	}
	samples <- prometheus.MustNewConstMetric(c.byDependency, prometheus.GaugeValue, withoutStore, "store")
	samples <- prometheus.MustNewConstMetric(c.byDependency, prometheus.GaugeValue, withoutAPIServer, "api_server")
}

// labels is what tells one policy's series from another's.
type labels struct{ namespace, kind, name, record string }

// latest keeps the newest decision of each set of labels: an object that was
// pointed at another workload has two keys for a while.
func latest(decisions []scaling.Decision) map[labels]*scaling.Decision {
	newest := make(map[labels]*scaling.Decision, len(decisions))
	for i := range decisions {
		d := &decisions[i]
		id := labels{d.Key.Namespace, d.Key.Kind, d.Key.Name, d.Key.Record}
		if old, ok := newest[id]; !ok || !d.At.Before(old.At) {
			newest[id] = d
		}
	}
	return newest
}

func flag(on bool) float64 {
	if on {
		return 1
	}
	return 0
}
