package cluster

import (
	"math"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/internal/observed"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Describe returns what KEDA and the HPA do with the workload of an object's metric. It does
// not wait. The result is nil if the observer cannot tell, and gone is then true if that is
// because the object, or the HPA of a StabilizedMetric, does not exist.
func (o *Observer) Describe(ref scaling.Ref, metric string) (w *observed.Workload, gone bool) {
	if o.native != (ref.Kind == scaling.KindStabilizedMetric) || o.hpas.CheckNamespace(ref.Namespace) != nil {
		return nil, false
	}
	if o.native {
		asks, err := o.asking(ref.Namespace, ref.Name)
		if len(asks) == 0 {
			return nil, err == nil && o.hpas.Synced()
		}
		h := &asks[0].hpa.hpa
		w = o.describeTarget(ref.Namespace, h.target)
		w.Triggers = 1
		h.activity.describe(w, func(name string) bool { return name == ref.Name })
		return w, false
	}
	if so, ok := informer.Get[scaledObject](o.scaledObjects, ref.Namespace, ref.Name); ok {
		return o.describeScaledObject(so, metric), false
	}
	if job, ok := informer.Get[scaledJob](o.scaledJobs, ref.Namespace, ref.Name); ok {
		w = &observed.Workload{Job: true, Replicas: -1, Ready: -1}
		job.activity.describe(w)
		return w, false
	}
	return nil, o.scaledObjects.Synced() && o.scaledJobs.Synced()
}

func (o *Observer) describeScaledObject(so *scaledObject, metric string) *observed.Workload {
	own := func(name string) bool {
		_, name, ok := cutTriggerPrefix(name)
		return ok && (isCompanion(metric) || strings.EqualFold(name, metric)) // a companion reads all of them
	}
	w := o.describeTarget(so.Namespace, so.target)
	so.activity.describe(w)
	if i := slices.IndexFunc(so.activity.active, func(name string) bool { return !own(name) }); i >= 0 {
		w.OtherActive = so.activity.active[i]
	}
	if h, ok := informer.Get[hpa](o.hpas, so.Namespace, so.hpaName); ok {
		h.activity.describe(w, own)
	}
	return w
}

func (o *Observer) describeTarget(namespace string, t target) *observed.Workload {
	if cache, watched := o.workloads[t.GroupKind]; watched {
		if found, ok := informer.Get[workload](cache, namespace, t.name); ok {
			return &observed.Workload{Replicas: found.spec, Ready: found.ready}
		}
	}
	return &observed.Workload{Replicas: -1, Ready: -1}
}

// kedaActivity is what KEDA last did with a ScaledObject or ScaledJob.
type kedaActivity struct {
	external int // triggers
	notReady bool
	pause    string
	polling  time.Duration
	last     time.Time
	active   []string // metric names, sorted
}

// defaultPollingSeconds is KEDA's default pollingInterval.
const defaultPollingSeconds = 30

func newKEDAActivity(m *manifest, annotations map[string]string) kedaActivity {
	a := kedaActivity{
		polling: time.Duration(valueOr(m.Spec.PollingInterval, defaultPollingSeconds)) * time.Second,
		last:    m.Status.LastActiveTime.Time,
	}
	for _, t := range m.Spec.Triggers {
		if newTrigger(t.Type, t.MetricType, t.Metadata).external {
			a.external++
		}
	}
	for _, c := range m.Status.Conditions {
		a.notReady = a.notReady || c.Type == "Ready" && (c.Status == "False" || c.Reason == "PartialTriggerError")
	}
	for _, name := range []string{observed.PausedScaleOut, observed.PausedScaleIn, observed.Paused} {
		if isSet(annotations, name) {
			a.pause = name
		}
	}
	if _, ok := annotations[observed.PausedReplicas]; ok {
		a.pause = observed.PausedReplicas
	}
	for metric, status := range m.Status.TriggersActivity {
		if _, _, external := cutTriggerPrefix(metric); external && status.IsActive { // cpu and memory always are
			a.active = append(a.active, metric)
		}
	}
	slices.Sort(a.active)
	return a
}

func (a *kedaActivity) describe(w *observed.Workload) {
	w.Triggers, w.NotReady, w.Pause, w.Polling, w.LastActive = a.external, a.notReady, a.pause, a.polling, a.last
}

// hpaActivity is what an HPA did at its last sync.
type hpaActivity struct {
	behavior  algorithm.Behavior
	restraint algorithm.Reason
	metrics   []observed.Metric // only if there are several
}

func newHPAActivity(h *autoscalingv2.HorizontalPodAutoscaler, tolerance algorithm.Tolerance) *hpaActivity {
	a := &hpaActivity{behavior: hpabehavior.Effective(h.Spec.Behavior)}
	if !isTrue(conditionOf(h.Status, autoscalingv2.ScalingActive)) { // the rest of the status is of an earlier sync
		return a
	}
	for _, c := range h.Status.Conditions {
		reason := algorithm.Reason(c.Reason)
		stabilized := reason == algorithm.ScaleDownStabilized || reason == algorithm.ScaleUpStabilized
		if stabilized || a.restraint == "" && (reason == algorithm.ScaleDownLimit || reason == algorithm.ScaleUpLimit) {
			a.restraint = reason
		}
	}
	if len(h.Spec.Metrics) < 2 || len(h.Status.CurrentMetrics) != len(h.Spec.Metrics) {
		return a
	}
	for i, spec := range h.Spec.Metrics {
		name, ratio := usageRatio(spec, h.Status.CurrentMetrics[i])
		if tolerance.Contains(ratio) {
			ratio = 1
		}
		// The status rounds averages up to thousandths.
		needs := math.Ceil((ratio - 0.001) * float64(h.Status.CurrentReplicas))
		a.metrics = append(a.metrics, observed.Metric{Name: name, Replicas: int32(min(max(needs, 0), math.MaxInt32))})
	}
	return a
}

func (a *hpaActivity) describe(w *observed.Workload, own func(metric string) bool) {
	if a == nil {
		return
	}
	w.Behavior, w.Restraint = &a.behavior, a.restraint
	for _, m := range a.metrics {
		if m.Replicas > w.Other.Replicas && !own(m.Name) {
			w.Other = m
		}
	}
}

// usageRatio returns a metric's name and its value over its target, or 0 if it was not read.
func usageRatio(spec autoscalingv2.MetricSpec, status autoscalingv2.MetricStatus) (string, float64) {
	switch {
	case spec.External != nil && status.External != nil:
		return spec.External.Metric.Name, ratioOf(status.External.Current, spec.External.Target)
	case spec.Resource != nil && status.Resource != nil:
		return string(spec.Resource.Name), ratioOf(status.Resource.Current, spec.Resource.Target)
	case spec.ContainerResource != nil && status.ContainerResource != nil:
		return string(spec.ContainerResource.Name), ratioOf(status.ContainerResource.Current, spec.ContainerResource.Target)
	case spec.Pods != nil && status.Pods != nil:
		return spec.Pods.Metric.Name, ratioOf(status.Pods.Current, spec.Pods.Target)
	case spec.Object != nil && status.Object != nil:
		return spec.Object.Metric.Name, ratioOf(status.Object.Current, spec.Object.Target)
	}
	return "", 0
}

func ratioOf(current autoscalingv2.MetricValueStatus, target autoscalingv2.MetricTarget) float64 {
	switch {
	case valueOr(target.AverageUtilization, 0) > 0:
		return float64(valueOr(current.AverageUtilization, 0)) / float64(*target.AverageUtilization)
	case milliOf(target.AverageValue) > 0:
		return milliOf(current.AverageValue).Float() / milliOf(target.AverageValue).Float()
	case milliOf(target.Value) > 0:
		return milliOf(current.Value).Float() / milliOf(target.Value).Float()
	}
	return 0
}
