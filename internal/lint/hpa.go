package lint

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

type metricKey struct{ namespace, name string }

// metricIndex holds the valid StabilizedMetrics of the input.
type metricIndex map[metricKey]*scaling.Policy

func (a *autoscaler) checkMetric() {
	var spec v1alpha1.Spec
	if !a.decode(&spec, "spec") || !a.complete("triggers") {
		return
	}
	p, problems := offline.Metric(a.Name, &spec)
	a.reportParser(problems, p.Warnings, []string{"spec"})
	for i, t := range spec.Triggers {
		a.checkHosts(i, t.Metadata)
	}
	if len(problems) == 0 {
		a.metrics[metricKey{a.Namespace, a.Name}] = p
	}
}

func (a *autoscaler) checkHPA() {
	a.hpaName = a.Name
	switch a.APIVersion {
	case "autoscaling/v2":
		a.checkHPAv2()
	case "autoscaling/v1":
		a.decode(&autoscalingv1.HorizontalPodAutoscalerSpec{}, "spec")
		a.resources = []string{"cpu"}
	default:
		a.reportf(invalidValue, a.Line("apiVersion"), "use autoscaling/v2", "Kubernetes 1.26 and later do not serve apiVersion %q", a.APIVersion)
	}
}

func (a *autoscaler) checkHPAv2() {
	var spec autoscalingv2.HorizontalPodAutoscalerSpec
	if !a.decode(&spec, "spec") || !a.complete("scaleTargetRef", "maxReplicas") {
		return
	}
	minimum := *cmp.Or(spec.MinReplicas, new(int32(1)))
	h := hpa{spec.Behavior, []string{"spec", "behavior"}, algorithm.Bounds{Min: max(1, minimum), Max: spec.MaxReplicas}}
	if h.bounds.Min > h.bounds.Max {
		a.reportf(invalidValue, a.Line("spec", "maxReplicas"), "raise maxReplicas", "maxReplicas %d is below %d", h.bounds.Max, h.bounds.Min)
	}
	if !a.checkBehavior(h) {
		return
	}
	if minimum == 0 {
		a.checkActivation(&spec)
	}
	if len(spec.Metrics) == 0 {
		a.resources = []string{"cpu"}
	}
	for i, m := range spec.Metrics {
		switch {
		case m.Resource != nil && m.Resource.Target.AverageUtilization != nil:
			a.resources = append(a.resources, string(m.Resource.Name))
		case m.ContainerResource != nil && m.ContainerResource.Target.AverageUtilization != nil:
			a.resources = append(a.resources, string(m.ContainerResource.Name))
		case m.External != nil:
			a.checkExternal(i, m.External, h)
		}
	}
}

func (a *autoscaler) checkExternal(i int, m *autoscalingv2.ExternalMetricSource, h hpa) {
	p := a.metrics[metricKey{a.Namespace, m.Metric.Name}]
	if p == nil {
		return
	}
	if m.Target.AverageValue == nil {
		a.reportf(invalidValue, a.Line("spec", "metrics", strconv.Itoa(i), "external", "target"), `use {type: AverageValue, averageValue: "1"}`,
			"StabilizedMetric %s needs an AverageValue target", m.Metric.Name)
	}
	if p.Mode() == scaling.Stabilised {
		a.checkStabilized(h, *p.Behavior, false)
	}
	for _, t := range p.Triggers {
		if t.NeedsWorkload() {
			a.resources = append(a.resources, t.Type)
		}
	}
}

func (a *autoscaler) checkActivation(spec *autoscalingv2.HorizontalPodAutoscalerSpec) {
	if !slices.ContainsFunc(spec.Metrics, func(m autoscalingv2.MetricSpec) bool { return m.External != nil || m.Object != nil }) {
		a.reportf(cannotActivate, a.Line("spec", "minReplicas"), "set minReplicas to 1, or add an External or Object metric",
			"minReplicas is 0, but metrics of pods cannot scale from zero")
	}
	if spec.Behavior == nil {
		return
	}
	if cause, _, _ := strings.Cut(hpabehavior.CannotActivate(spec.Behavior.ScaleUp), ". "); cause != "" {
		a.reportf(cannotActivate, a.Line("spec", "behavior", "scaleUp"), "use selectPolicy Max with a policy of type Pods", "%s", cause)
	}
}
