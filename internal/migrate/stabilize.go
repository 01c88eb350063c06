package migrate

import (
	"errors"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const defaultBehavior = "{}"

var transparent = yaml.MustParse(scaling.TransparentBehavior).Field("behavior").Value.YNode()

// passThroughReason says why the object's triggers cannot have a behavior, or returns "".
func (m *migration) passThroughReason() string {
	switch {
	case m.object.Kind == manifest.KindScaledJob:
		return "a ScaledJob has no HPA behavior"
	case m.spec.Advanced.ScalingModifiers.Formula != "":
		return "the scalingModifiers formula needs metric values"
	case slices.ContainsFunc(m.spec.Triggers, func(t manifest.Trigger) bool { return t.MetricType == "Value" }):
		return "metricType Value does not work with a trigger's behavior"
	}
	return ""
}

// stabilize moves the HPA's behavior and most of KEDA's cooldown into the triggers.
func (m *migration) stabilize() error {
	reason := m.passThroughReason()
	switch {
	case slices.ContainsFunc(m.spec.Triggers, isStabilized):
		if m.Shadow {
			return errors.New("its triggers already apply their behavior; use --revert before --shadow")
		}
		return nil
	case reason == "" && slices.ContainsFunc(m.spec.Triggers, func(t manifest.Trigger) bool { return !offline.IsDashpot(t) || t.Source() == "" }):
		reason = "its other triggers still need the HPA's behavior"
	}
	if reason != "" {
		m.notef("stays in pass-through mode: %s", reason)
		return nil
	}
	// The two cooldowns add up. KEDA keeps two polls, so that one failed poll is harmless.
	kedaCooldown := min(int(m.spec.CooldownPeriod), 2*int(m.spec.PollingInterval))
	for i, t := range m.spec.Triggers {
		if err := m.stabilizeTrigger(i, t, int(m.spec.CooldownPeriod)-kedaCooldown); err != nil {
			return err
		}
	}
	if m.Shadow {
		return nil
	}
	m.notef("the triggers now apply the behavior, so the HPA's own is set to allow any step at once")
	if m.spec.ScalesToZero() {
		m.object.Set(manifest.Int(kedaCooldown), "spec", "cooldownPeriod")
		m.noteCooldown(kedaCooldown)
	}
	tolerance := m.supportsTolerance()
	m.object.Set(transparent, manifest.BehaviorPath()...)
	if !tolerance {
		m.object.Delete(manifest.BehaviorPath("scaleUp", "tolerance")...)
		m.object.Delete(manifest.BehaviorPath("scaleDown", "tolerance")...)
	}
	return nil
}

// noteCooldown says where the cooldown went, and whether scale to zero now takes longer.
func (m *migration) noteCooldown(kedaCooldown int) {
	moved := int(m.spec.CooldownPeriod) - kedaCooldown
	if moved > 0 {
		m.notef("cooldownPeriod %d is now %d in the triggers plus %d in spec; adjust comments and overlays that set it", m.spec.CooldownPeriod, moved, kedaCooldown)
	}
	if window := int(hpabehavior.Effective(m.spec.Advanced.HPA.Behavior).ScaleDown.Window.Seconds()); window > int(m.spec.CooldownPeriod) {
		m.notef("scale to zero now waits for the %d s scale-down window, so it takes about %d s instead of %d s; "+
			"to shorten that, set scaleDown.stabilizationWindowSeconds in the triggers' behavior", window, window+kedaCooldown, m.spec.CooldownPeriod)
	}
}

func (m *migration) stabilizeTrigger(i int, t manifest.Trigger, cooldown int) (err error) {
	m.setShadow(i)
	if !m.Shadow && t.UseCachedMetrics {
		m.object.Delete(manifest.TriggerPath(i, "useCachedMetrics")...)
		m.notef("removed useCachedMetrics, which would delay decisions; Dashpot caches values for the trigger's interval")
	}
	if t.Metadata["behavior"] != "" {
		return nil
	}
	if m.spec.ScalesToZero() {
		m.setKey(i, "cooldownPeriod", strconv.Itoa(cooldown))
	}
	behavior := []byte(defaultBehavior)
	if m.spec.Advanced.HPA.Behavior != nil {
		if behavior, err = yaml.Marshal(m.object.Get(manifest.BehaviorPath()...)); err != nil {
			return err
		}
	}
	m.setKey(i, "behavior", string(behavior))
	return offline.CheckBehavior(string(behavior))
}

// supportsTolerance reports whether the cluster accepts the HPA's tolerance field. For an
// unknown version, an object that already has the field is the only evidence.
func (m *migration) supportsTolerance() bool {
	used := m.object.Get(manifest.BehaviorPath("scaleUp", "tolerance")...) != nil ||
		m.object.Get(manifest.BehaviorPath("scaleDown", "tolerance")...) != nil
	atLeast := func(v *version.Version, major, minor uint) bool {
		if v == nil {
			return used
		}
		return v.AtLeast(version.MajorMinor(major, minor))
	}
	return atLeast(m.KEDA, 2, 18) && atLeast(m.Kubernetes, 1, 35)
}
