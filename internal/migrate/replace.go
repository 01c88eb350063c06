package migrate

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/offline"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/policy"
)

// connectionKeys configure KEDA's connection to an external scaler.
var connectionKeys = []string{"scalerAddress", "enableTLS", "unsafeSsl", "caCert", "tlsClientCert", "tlsClientKey"}

func (m *migration) replace() error {
	if slices.ContainsFunc(m.spec.Triggers, manifest.Trigger.IsCompanion) {
		return errors.New("it has a companion trigger; remove that with --revert first")
	}
	if m.writtenForDashpot() {
		return nil
	}
	before := m.object.Copy()
	changed, err := m.object.Edit(func() error {
		if err := m.convertTriggers(); err != nil {
			return err
		}
		return m.stabilize()
	})
	if !changed {
		return err
	}
	return recordOriginal(before, m.object)
}

// writtenForDashpot reports whether the object has no KEDA original and nothing to convert.
func (m *migration) writtenForDashpot() bool {
	pending := func(t manifest.Trigger) bool { return !offline.IsDashpot(t) || isShadow(t) != m.Shadow }
	own := func(t manifest.Trigger) bool { return !offline.InBoth(t.Source()) }
	return !slices.ContainsFunc(m.spec.Triggers, pending) && slices.ContainsFunc(m.spec.Triggers, own)
}

func (m *migration) convertTriggers() (err error) {
	var kept []string
	convert := func(resources bool) {
		for i, t := range m.spec.Triggers {
			if t.IsResource() != resources || offline.IsDashpot(t) {
				continue
			}
			notes := m.notes
			if _, err := m.object.Edit(func() error { return m.convert(i, t) }); err != nil {
				m.notes, kept = notes, append(kept, fmt.Sprintf("triggers[%d] stays with KEDA: %v", i, err))
			}
		}
	}
	convert(false)
	// The HPA reads cpu and memory itself. They move only so that its behavior can move too.
	if len(kept) == 0 && m.passThroughReason() == "" {
		convert(true)
	}
	if m.spec, err = m.object.ScaledObject(); err != nil {
		return err
	}
	if !slices.ContainsFunc(m.spec.Triggers, offline.IsDashpot) {
		return errors.New(cmp.Or(strings.Join(kept, "; "), m.passThroughReason()))
	}
	m.notes = append(m.notes, kept...)
	return nil
}

func (m *migration) convert(i int, t manifest.Trigger) error {
	if offline.OnlyInDashpot(t.Type) {
		return fmt.Errorf("KEDA has no trigger type %s; %s", t.Type, offline.SourceAdvice(m.object.Kind, t.Type))
	}
	if !offline.InBoth(t.Type) {
		return fmt.Errorf("type %s is not one that Dashpot reads%s", t.Type, m.companionHint())
	}
	if err := cmp.Or(m.checkAuthentication(t), m.convertKeys(i, t)); err != nil {
		return err
	}
	if t.IsResource() && t.MetricType == "" && t.Metadata["type"] == "" {
		return errors.New("it has no metricType; set it next to type, to Utilization or AverageValue")
	}
	kind := "external-push"
	if m.object.Kind == manifest.KindScaledJob || t.IsResource() {
		kind = "external"
	}
	m.connect(i, kind, t.Type)
	if t.IsResource() {
		m.setKey(i, "metricType", cmp.Or(t.MetricType, t.Metadata["type"]))
		m.object.Delete(keyPath(i, "type")...)
		m.object.Delete(manifest.TriggerPath(i, "metricType")...)
		m.notef("cpu and memory triggers need the chart value rbac.podMetrics=true")
	}
	return m.validate(i)
}

func (m *migration) companionHint() string {
	if m.object.Kind == manifest.KindScaledJob {
		return ""
	}
	return " (use --mode companion)"
}

func (m *migration) validate(i int) error {
	var t manifest.Trigger
	if err := m.object.Decode(&t, manifest.TriggerPath(i)...); err != nil {
		return err
	}
	if _, problems := offline.Trigger(t); len(problems) > 0 {
		return errors.New(strings.Join(problems, "; "))
	}
	return nil
}

func hasKey(keys []metadata.Key, name string) bool {
	return slices.ContainsFunc(keys, func(k metadata.Key) bool { return k.Name == name })
}

func (m *migration) convertKeys(i int, t manifest.Trigger) error {
	namespace := cmp.Or(m.ServiceNamespace, m.object.Namespace, m.Namespace)
	for _, key := range slices.Sorted(maps.Keys(t.Metadata)) {
		switch qualified := offline.QualifyHosts(key, t.Metadata[key], namespace); {
		case hasKey(offline.Keys(t.Type), "source."+key):
			m.object.Rename("source."+key, keyPath(i, key)...)
		case hasKey(policy.Keys(), key) || slices.Contains(connectionKeys, key):
			m.object.Delete(keyPath(i, key)...)
			m.notef("removed %s, which KEDA's %s trigger ignores but a Dashpot trigger does not", key, t.Type)
		case qualified == t.Metadata[key]:
		case namespace == "":
			return fmt.Errorf("%s has a short host name and the object has no namespace; set --service-namespace", key)
		default:
			m.setKey(i, key, qualified)
			m.notef("added .%s to the short host name in %s; set --service-namespace if the Service is elsewhere", namespace, key)
		}
	}
	return nil
}

func (m *migration) checkAuthentication(t manifest.Trigger) error {
	if t.AuthenticationRef == nil {
		return nil
	}
	kind, name, found := cmp.Or(t.AuthenticationRef.Kind, "TriggerAuthentication"), t.AuthenticationRef.Name, false
	for _, auth := range m.Authentications {
		elsewhere := auth.Namespace != "" && m.object.Namespace != "" && auth.Namespace != m.object.Namespace
		if auth.Name != name || auth.Kind != kind || elsewhere {
			continue
		}
		found = true
		if provider := unsupportedProvider(auth); provider != "" {
			return fmt.Errorf("%s uses %s, which Dashpot does not support%s", auth, provider, m.companionHint())
		}
	}
	if !found {
		m.notef("%s %s is not in the input; check that it uses no pod identity or external secret store", kind, name)
	}
	m.notef("add the namespace of the Secrets of %s %s to the chart value rbac.secretNamespaces", kind, name)
	return nil
}

func unsupportedProvider(auth *manifest.Object) string {
	spec := auth.Get("spec")
	if spec == nil {
		return ""
	}
	supported := []string{"secretTargetRef", "configMapTargetRef", "env", "oauth2"}
	if cmp.Or(auth.Text("spec", "podIdentity", "provider"), "none") == "none" {
		supported = append(supported, "podIdentity")
	}
	for field := range slices.Chunk(spec.Content, 2) {
		if !slices.Contains(supported, field[0].Value) {
			return field[0].Value
		}
	}
	return ""
}
