package lint

import (
	"cmp"
	"slices"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

func (a *autoscaler) checkScaledJob() {
	var triggers []manifest.Trigger
	if !a.decode(&triggers, "spec", "triggers") {
		return
	}
	for i, t := range triggers {
		switch p, line := a.checkTrigger(i, t), a.Line(manifest.TriggerPath(i)...); {
		case t.IsCompanion():
			a.reportf(triggerSetting, line, "remove the trigger", "a companion trigger does not apply to a ScaledJob")
		case p != nil && p.Stabilised():
			a.reportf(invalidTrigger, line, "remove behavior", "behavior does not apply to a ScaledJob")
		}
	}
}

func (a *autoscaler) checkScaledObject() {
	spec := manifest.DefaultScaledObject(a.Name)
	if !a.decode(spec, "spec") {
		return
	}
	policies := make([]*scaling.Policy, len(spec.Triggers))
	for i, t := range spec.Triggers {
		policies[i] = a.checkTrigger(i, t)
		if t.IsResource() && cmp.Or(t.Metadata["metricType"], t.MetricType, t.Metadata["type"]) != "AverageValue" {
			a.resources = append(a.resources, t.Source())
		}
	}
	h := hpa{spec.Advanced.HPA.Behavior, manifest.BehaviorPath(), spec.Bounds()}
	if !a.checkBehavior(h) || !a.complete("scaleTargetRef", "triggers") {
		return
	}
	a.hpaName = spec.Advanced.HPA.Name
	a.checkReplicaCounts(spec)
	gradual := false
	for i, t := range spec.Triggers {
		p := policies[i]
		if p != nil {
			a.checkFit(i, spec, p, h)
			gradual = gradual || !p.Shadow && (p.Stabilised() || t.IsCompanion())
		} else if offline.IsDashpot(t) { // invalid, or its StabilizedMetric is not in the input
			gradual = true
		}
	}
	if !gradual {
		a.checkCooldown(spec)
	}
}

func (a *autoscaler) checkReplicaCounts(spec *manifest.ScaledObjectSpec) {
	if spec.MinReplicaCount < 0 || spec.Bounds().Min > spec.MaxReplicaCount {
		a.reportf(invalidValue, a.Line("spec", "maxReplicaCount"), "use a minimum from 0 to the maximum, and a maximum of at least 1",
			"minReplicaCount is %d and maxReplicaCount is %d", spec.MinReplicaCount, spec.MaxReplicaCount)
	}
	if idle := spec.IdleReplicaCount; idle != nil && *idle >= spec.MinReplicaCount {
		a.reportf(invalidValue, a.Line("spec", "idleReplicaCount"), "remove it, or raise minReplicaCount",
			"idleReplicaCount %d must be below minReplicaCount %d", *idle, spec.MinReplicaCount)
	}
	// Dashpot's own cpu and memory triggers stay active, so the workload never gets to zero.
	activates := func(t manifest.Trigger) bool { return t.IsExternal() && !t.IsCompanion() || t.CanActivate() }
	if len(spec.Triggers) == 0 {
		a.reportf(invalidValue, a.Line("spec", "triggers"), "add a trigger", "spec.triggers is empty")
	} else if spec.ScalesToZero() && !slices.ContainsFunc(spec.Triggers, activates) {
		a.reportf(cannotActivate, a.Line("spec", "minReplicaCount"), "set minReplicaCount to 1, or add a trigger such as a queue or cron",
			"the minimum is 0, but cpu, memory and companion triggers cannot scale from zero")
	}
}

// checkFit compares a valid Dashpot trigger with the rest of its ScaledObject.
func (a *autoscaler) checkFit(i int, spec *manifest.ScaledObjectSpec, p *scaling.Policy, h hpa) {
	t, line := spec.Triggers[i], a.Line(manifest.TriggerPath(i)...)
	formula, stabilized := spec.Advanced.ScalingModifiers.Formula != "", p.Mode() == scaling.Stabilised
	switch {
	case formula && t.IsCompanion():
		a.reportf(triggerSetting, line, "remove the trigger", "a companion trigger does not apply with a scalingModifiers formula")
	case formula && stabilized:
		a.reportf(triggerSetting, line, "remove behavior", "with behavior, the scalingModifiers formula receives a replica count instead of the metric value")
	case t.MetricType == "Value" && (stabilized || t.IsResource()):
		a.reportf(invalidTrigger, line, "use AverageValue", "metricType Value does not work with behavior, or with a cpu or memory source")
	case stabilized:
		a.checkStabilized(h, *p.Behavior, t.IsCompanion())
	}
}

// checkCooldown reports when KEDA scales to zero before the configured scale-down has ended.
func (a *autoscaler) checkCooldown(spec *manifest.ScaledObjectSpec) {
	behavior := spec.Advanced.HPA.Behavior
	if !spec.ScalesToZero() || behavior == nil || behavior.ScaleDown == nil || !slices.ContainsFunc(spec.Triggers, manifest.Trigger.CanActivate) {
		return
	}
	down, bounds := hpabehavior.Effective(behavior).ScaleDown, spec.Bounds()
	if left := hpabehavior.ReplicasAfter(down, bounds, spec.Cooldown()); left > bounds.Min && down.Select != algorithm.SelectDisabled {
		a.reportf(shortCooldown, a.Line("spec", "cooldownPeriod"), "raise cooldownPeriod, or add a companion trigger with dashpot migrate",
			"after cooldownPeriod (%d s), KEDA skips the scale-down policy and removes up to %d replicas at once", spec.CooldownPeriod, left)
	}
}
