package migrate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/policy"
)

// revert works from the current triggers, so it keeps later edits and also handles objects
// that were migrated by hand.
func (m *migration) revert() error {
	if err := m.restoreBehavior(); err != nil {
		return err
	}
	for i, t := range slices.Backward(m.spec.Triggers) {
		switch {
		case !offline.IsDashpot(t):
		case t.IsCompanion() && len(m.spec.Triggers) > 1:
			m.object.Delete(manifest.TriggerPath(i)...)
		case !offline.InBoth(t.Source()) || t.Metadata["podSelector"] != "":
			return fmt.Errorf("triggers[%d] has no equivalent in KEDA; rewrite it by hand", i)
		default:
			m.restoreTrigger(i, t)
		}
	}
	return restoreOriginal(m.object)
}

// restoreBehavior returns the first stabilized trigger's behavior and cooldown to KEDA.
func (m *migration) restoreBehavior() error {
	i := slices.IndexFunc(m.spec.Triggers, isStabilized)
	if i < 0 || m.object.Kind == manifest.KindScaledJob {
		return nil
	}
	t := m.spec.Triggers[i]
	behavior, err := manifest.Value(t.Metadata["behavior"])
	if err != nil {
		return fmt.Errorf("triggers[%d].metadata.behavior: %w", i, err)
	}
	switch {
	case t.IsCompanion(): // scale-up never left the HPA
		if down := yaml.NewRNode(behavior).Field("scaleDown"); down != nil {
			m.object.Set(down.Value.YNode(), manifest.BehaviorPath("scaleDown")...)
		} else {
			prune(m.object, manifest.BehaviorPath("scaleDown")...)
		}
	case len(behavior.Content) == 0:
		prune(m.object, manifest.BehaviorPath()...)
	default:
		m.object.Set(behavior, manifest.BehaviorPath()...)
	}
	for _, direction := range []string{"scaleUp", "scaleDown"} {
		// Dashpot accepts tolerance: 0.1, but KEDA's CRD needs the quotes.
		path := manifest.BehaviorPath(direction, "tolerance")
		if n := m.object.Get(path...); n != nil && n.Tag == yaml.NodeTagFloat {
			m.object.Set(manifest.String(n.Value), path...)
		}
	}
	for j, other := range m.spec.Triggers {
		if isStabilized(other) && other.Metadata["behavior"] != t.Metadata["behavior"] {
			m.notef("dropped the behavior of triggers[%d]: the HPA has only one, taken from triggers[%d]", j, i)
		}
	}
	if m.spec.ScalesToZero() {
		m.object.Set(manifest.Int(int((m.spec.Cooldown()+offline.Cooldown(t))/time.Second)), "spec", "cooldownPeriod")
	}
	return nil
}

func (m *migration) restoreTrigger(i int, t manifest.Trigger) {
	m.object.Set(manifest.String(t.Source()), manifest.TriggerPath(i, "type")...)
	for _, key := range slices.Sorted(maps.Keys(t.Metadata)) {
		if hasKey(policy.Keys(), key) || slices.Contains(connectionKeys, key) {
			m.object.Delete(keyPath(i, key)...)
		}
		if slices.Contains([]string{"fallback", "minReplicaCount", "maxReplicaCount"}, key) {
			m.notef("dropped %s of triggers[%d]; set spec.%[1]s instead", key, i)
		}
	}
	for key := range t.Metadata {
		if name, ok := strings.CutPrefix(key, "source."); ok {
			m.object.Rename(name, keyPath(i, key)...)
		}
	}
	if t.IsResource() {
		m.object.Delete(keyPath(i, "metricType")...)
		m.object.Set(manifest.String(t.Metadata["metricType"]), manifest.TriggerPath(i, "metricType")...)
	}
}
