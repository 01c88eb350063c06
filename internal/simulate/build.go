package simulate

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// builder reads manifests into a workload.
type builder struct {
	*Workload
	// others are searched for StabilizedMetrics.
	others []*manifest.Object
}

func (b *builder) notef(format string, args ...any) {
	b.Notes = append(b.Notes, fmt.Sprintf(format, args...))
}

func (b *builder) readScaledObject(o *manifest.Object) error {
	spec, err := o.ScaledObject()
	if err != nil {
		return err
	}
	if spec.PollingInterval < 1 || spec.CooldownPeriod < 0 {
		return errors.New("pollingInterval must be 1 or more, and cooldownPeriod 0 or more")
	}
	b.bounds, b.toZero, b.behavior = spec.Bounds(), spec.ScalesToZero(), spec.Advanced.HPA.Behavior
	b.keda = &keda{
		poll: time.Duration(spec.PollingInterval) * time.Second, cooldown: spec.Cooldown(),
		idle: max(0, *cmp.Or(spec.IdleReplicaCount, &spec.MinReplicaCount)),
	}
	if spec.Fallback != nil {
		b.notef("spec.fallback is not simulated")
	}
	for _, name := range []string{"paused", "paused-replicas", "paused-scale-in", "paused-scale-out", "force-activation"} {
		if o.Get("metadata", "annotations", "autoscaling.keda.sh/"+name) != nil {
			b.notef("the annotation autoscaling.keda.sh/%s is not simulated", name)
		}
	}
	if spec.Advanced.ScalingModifiers.Formula != "" {
		err = b.readFormula(o, spec)
	} else {
		err = b.readTriggers(o, spec.Triggers)
	}
	if len(b.scaleDowns) == 0 {
		b.scaleDowns = []field{{object: o, path: manifest.BehaviorPath()}}
		b.cooldowns = []field{{object: o, path: []string{"spec", "cooldownPeriod"}}}
	}
	return err
}

// readFormula treats the result of a scalingModifiers formula as the only input.
func (b *builder) readFormula(o *manifest.Object, spec *manifest.ScaledObjectSpec) error {
	modifiers := spec.Advanced.ScalingModifiers
	b.notef("the load is taken as the result of the scalingModifiers formula")
	in, err := b.readInput(o, []string{"spec", "advanced", "scalingModifiers"}, manifest.Trigger{
		Type: formulaType, Metadata: map[string]string{"target": modifiers.Target, "activationTarget": modifiers.ActivationTarget},
	})
	b.metrics = []metric{{target: in.target, valueType: modifiers.MetricType == "Value", inputs: b.add(in)}}
	return err
}

func (b *builder) readTriggers(o *manifest.Object, triggers []manifest.Trigger) error {
	for i, t := range triggers {
		m := metric{valueType: t.MetricType == "Value", cached: t.UseCachedMetrics}
		var err error
		switch {
		case t.IsResource():
			b.notef("the %s trigger is not simulated", t.Source())
			continue
		case offline.IsDashpot(t):
			err = b.readDashpotTrigger(&m, o, i, t)
		default:
			var in input
			in, err = b.readInput(o, manifest.TriggerPath(i, "metadata"), t)
			m.target, m.inputs = in.target, b.add(in)
		}
		if err != nil {
			return fmt.Errorf("triggers[%d]: %w", i, err)
		}
		b.metrics = append(b.metrics, m)
	}
	return nil
}

// add returns the input's index, as a list for metric.inputs.
func (b *builder) add(in input) []int {
	b.inputs = append(b.inputs, in)
	return []int{len(b.inputs) - 1}
}

func (b *builder) readDashpotTrigger(m *metric, o *manifest.Object, i int, t manifest.Trigger) error {
	p, problems := offline.Trigger(t)
	if len(problems) > 0 {
		return errors.New(problems[0])
	}
	m.policy, m.target, m.push = p, p.Target, t.Type == "external-push" && !p.Companion
	if p.Shared != "" {
		shared := b.stabilizedMetric(o, p.Shared)
		if shared == nil {
			return fmt.Errorf("StabilizedMetric %q is missing; add its file with -f", p.Shared)
		}
		if err := b.readStabilizedMetric(m, shared); err != nil {
			return err
		}
		m.policy = m.policy.SharedAs(p)
		return nil
	}
	if p.Mode() == decision.Stabilised {
		b.scaleDowns = append(b.scaleDowns, field{object: o, path: manifest.TriggerPath(i, "metadata", "behavior"), text: true})
		b.cooldowns = append(b.cooldowns, field{object: o, path: manifest.TriggerPath(i, "metadata", "cooldownPeriod"), text: true})
	}
	p.Invalid = nil // what is left depends on the cluster, such as a Secret
	if p.Companion {
		return nil
	}
	in, err := b.readInput(o, manifest.TriggerPath(i, "metadata"), t)
	m.inputs, p.Triggers[0] = b.add(in), in.asTrigger(p.Triggers[0])
	return err
}

// stabilizedMetric returns the one with this name whose file is closest to the object's, or nil.
func (b *builder) stabilizedMetric(from *manifest.Object, name string) *manifest.Object {
	for _, near := range []func(string) string{filepath.Clean, filepath.Dir, func(string) string { return "" }} {
		for _, o := range b.others {
			if o.Kind == manifest.KindStabilizedMetric && o.Name == name && o.Namespace == from.Namespace && near(o.File) == near(from.File) {
				return o
			}
		}
	}
	return nil
}

func (b *builder) readStabilizedMetric(m *metric, o *manifest.Object) error {
	if !slices.Contains(b.Objects, o) {
		b.Objects = append(b.Objects, o)
	}
	var spec v1alpha1.Spec
	if err := o.Decode(&spec, "spec"); err != nil {
		return err
	}
	p, problems := offline.Metric(o.Name, &spec)
	if len(problems) > 0 {
		return fmt.Errorf("%s: %s", o, problems[0])
	}
	parsed := p.Triggers
	m.policy, p.Triggers, p.Invalid = p, nil, nil
	for i, t := range spec.Triggers {
		trigger := manifest.Trigger{Type: t.Type, Metadata: t.Metadata}
		if trigger.IsResource() {
			b.notef("the %s trigger is not simulated", t.Type)
			continue
		}
		in, err := b.readInput(o, manifest.TriggerPath(i, "metadata"), trigger)
		if err != nil {
			return fmt.Errorf("%s: triggers[%d]: %w", o, i, err)
		}
		m.inputs, p.Triggers = append(m.inputs, b.add(in)...), append(p.Triggers, in.asTrigger(parsed[i]))
	}
	if len(p.Triggers) == 0 {
		return fmt.Errorf("%s has only cpu and memory triggers, which a trace cannot supply", o)
	}
	if p.Mode() == decision.Stabilised {
		b.scaleDowns = append(b.scaleDowns, field{object: o, path: []string{"spec", "behavior"}})
		b.cooldowns = append(b.cooldowns, field{object: o, path: []string{"spec", "cooldownPeriod"}})
	}
	return nil
}

func (b *builder) readHPA(o *manifest.Object) error {
	var spec autoscalingv2.HorizontalPodAutoscalerSpec
	if err := o.Decode(&spec, "spec"); err != nil {
		return err
	}
	minimum := *cmp.Or(spec.MinReplicas, new(int32(1)))
	b.bounds, b.toZero, b.behavior = algorithm.Bounds{Min: max(1, minimum), Max: spec.MaxReplicas}, minimum == 0, spec.Behavior
	for i, m := range spec.Metrics {
		if m.External == nil {
			b.notef("the %s metric is not simulated", m.Type)
		} else if err := b.readExternalMetric(o, i, m.External); err != nil {
			return fmt.Errorf("metrics[%d]: %w", i, err)
		}
	}
	if len(b.scaleDowns) == 0 {
		b.scaleDowns = []field{{object: o, path: []string{"spec", "behavior"}}}
	}
	return nil
}

func (b *builder) readExternalMetric(o *manifest.Object, i int, external *autoscalingv2.ExternalMetricSource) error {
	target, key := external.Target.AverageValue, "averageValue"
	if target == nil {
		target, key = external.Target.Value, "value"
	}
	if target == nil || target.MilliValue() <= 0 {
		return errors.New("the target needs a positive averageValue or value")
	}
	m := metric{target: algorithm.Milli(target.MilliValue()), valueType: key == "value"}
	name := external.Metric.Name
	var err error
	if shared := b.stabilizedMetric(o, name); shared != nil {
		err = b.readStabilizedMetric(&m, shared)
	} else {
		b.notef("no StabilizedMetric is named %q, so the HPA reads the load directly", name)
		m.inputs = b.add(input{
			name: name, kind: "External metric", target: m.target, valueType: m.valueType,
			field: field{object: o, path: []string{"spec", "metrics", strconv.Itoa(i), "external", "target", key}, text: true},
		})
	}
	b.metrics = append(b.metrics, m)
	return err
}
