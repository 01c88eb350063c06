package migrate

import (
	"errors"
	"slices"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

func (m *migration) addCompanion() error {
	triggers := m.spec.Triggers
	if i := slices.IndexFunc(triggers, manifest.Trigger.IsCompanion); i >= 0 {
		m.setShadow(i)
		return nil
	}
	readable := slices.ContainsFunc(triggers, func(t manifest.Trigger) bool { return !t.IsResource() && !offline.IsDashpot(t) })
	switch {
	case !readable && slices.ContainsFunc(triggers, offline.IsDashpot):
		return nil
	case m.object.Kind == manifest.KindScaledJob:
		return errors.New("the companion trigger does not apply to a ScaledJob, which has no HPA")
	case m.spec.Advanced.ScalingModifiers.Formula != "":
		return errors.New("the companion trigger does not apply with a scalingModifiers formula")
	case !readable:
		return errors.New("it has only cpu and memory triggers, which a companion does not read; use --mode replace")
	}
	// KEDA's metric names contain the trigger's index, so the companion goes last.
	last := len(triggers)
	m.connect(last, "external-push", decision.CompanionSource)
	m.setShadow(last)
	if reason := noEffect(m.spec); reason != "" {
		m.notef("gains only the explanations: %s", reason)
	}
	return nil
}

// noEffect says why a companion changes no replica count, or returns "".
func noEffect(spec *manifest.ScaledObjectSpec) string {
	switch {
	case !spec.ScalesToZero():
		return "it never scales to zero"
	case spec.MaxReplicaCount <= max(1, spec.MinReplicaCount):
		return "maxReplicaCount leaves no steps to scale down by"
	}
	down := hpabehavior.Effective(spec.Advanced.HPA.Behavior).ScaleDown
	if down.Select == algorithm.SelectDisabled {
		return "the HPA's scale-down is disabled"
	}
	if hpabehavior.ReplicasAfter(down, spec.Bounds(), spec.Cooldown()) == spec.Bounds().Min {
		return "its scale-down already ends within cooldownPeriod; add a scaleDown policy to reach zero in steps"
	}
	return ""
}
