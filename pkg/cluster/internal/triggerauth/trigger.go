package triggerauth

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/dashpot-project/dashpot/pkg/policy"
)

// Trigger is an external trigger as stored in a ScaledObject or ScaledJob.
type Trigger struct {
	// id changes with everything that the trigger's credentials depend on.
	id       string
	metadata map[string]string
	auth     authRef
	workload workload
	// duplicate is set if an earlier trigger of the object has the same metricName.
	duplicate bool
}

type authRef struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

func (a authRef) String() string { return fmt.Sprintf("%s %q", cmp.Or(a.Kind, kindNamespaced), a.Name) }

// workload locates the pod template that environment variables come from.
type workload struct {
	resource                   schema.GroupVersionResource
	namespace, name, container string
}

// manifest has the fields of a ScaledObject or ScaledJob that are needed here.
type manifest struct {
	Spec struct {
		Container string `json:"envSourceContainerName"`
		Target    struct {
			APIVersion string `json:"apiVersion"`
			Kind       string `json:"kind"`
			Name       string `json:"name"`
			Container  string `json:"envSourceContainerName"`
		} `json:"scaleTargetRef"`
		Triggers []struct {
			Type     string            `json:"type"`
			Metadata map[string]string `json:"metadata"`
			Auth     authRef           `json:"authenticationRef"`
		} `json:"triggers"`
	} `json:"spec"`
}

// TriggersOf returns the external triggers of a ScaledObject or ScaledJob. It returns nil
// if their metadata alone is enough to serve them, so that most objects cost no memory.
func TriggersOf(u *unstructured.Unstructured) []Trigger {
	var m manifest
	if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &m) != nil {
		return nil // KEDA's schema rejects such an object
	}
	var triggers []Trigger
	names, w := map[string]bool{}, m.workload(u)
	for _, t := range m.Spec.Triggers {
		if t.Type != "external" && t.Type != "external-push" {
			continue
		}
		id := digest(u.GetUID(), w, t.Auth, t.Metadata)
		if slices.ContainsFunc(triggers, func(other Trigger) bool { return other.id == id }) {
			continue
		}
		name := policy.StateName(t.Metadata)
		triggers = append(triggers, Trigger{id: id, metadata: t.Metadata, auth: t.Auth, workload: w, duplicate: names[name]})
		names[name] = name != ""
	}
	if !slices.ContainsFunc(triggers, func(t Trigger) bool { return t.duplicate || t.auth.Name != "" }) {
		return nil
	}
	return triggers
}

func (m *manifest) workload(u *unstructured.Unstructured) workload {
	if u.GetKind() == "ScaledJob" {
		return workload{scaledJobs, u.GetNamespace(), u.GetName(), m.Spec.Container}
	}
	t := m.Spec.Target
	resource, _ := meta.UnsafeGuessKindToResource(schema.FromAPIVersionAndKind(cmp.Or(t.APIVersion, "apps/v1"), cmp.Or(t.Kind, "Deployment")))
	return workload{resource, u.GetNamespace(), t.Name, t.Container}
}

// matches reports whether KEDA could have sent this metadata for the trigger. KEDA replaces
// the value of a FromEnv key, and omits the key if the variable is empty.
func (t *Trigger) matches(sent map[string]string) bool {
	shared := 0
	for key, stored := range t.metadata {
		value, ok := sent[key]
		if !isFromEnv(key) && (!ok || value != stored) {
			return false
		}
		if ok {
			shared++
		}
	}
	return shared == len(sent)
}

// isTwin reports whether KEDA sends the same requests for another trigger.
func (t *Trigger) isTwin(other *Trigger) bool {
	return t != other && maps.Equal(t.metadata, other.metadata)
}

func isFromEnv(key string) bool { return strings.HasSuffix(key, "FromEnv") }

func digest(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", parts))
	return string(sum[:])
}
