package controller

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"

	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// stabilizedMetric is a cached StabilizedMetric without its status.
type stabilizedMetric struct {
	// ObjectMeta is the identity with generation and labels.
	metav1.ObjectMeta
	// problem is why the spec could not be read; nil for every object that the API
	// server has validated.
	problem error
	spec    v1alpha1.Spec
}

// newStabilizedMetric reads a StabilizedMetric. One that cannot be read is kept with its
// problem: failing here would stop the informer for all of them. The spec goes through
// JSON, which says so where a number is too large; the unstructured converter lets it
// wrap around.
func newStabilizedMetric(u *unstructured.Unstructured) *stabilizedMetric {
	m := &stabilizedMetric{ObjectMeta: informer.Identity(u)}
	m.Generation, m.Labels = u.GetGeneration(), u.GetLabels()
	spec, ok := u.Object["spec"]
	if !ok {
		m.problem = errors.New("spec: is missing")
		return m
	}
	text, err := json.Marshal(spec)
	if err == nil {
		err = json.Unmarshal(text, &m.spec)
	}
	if err != nil {
		m.problem = fmt.Errorf("spec: %w", err)
		m.spec = v1alpha1.Spec{}
	}
	return m
}

// same reports whether nothing that is used has changed; most changes of an object are
// of its status. The API server counts the generation up with every change of the spec.
func (m *stabilizedMetric) same(other *stabilizedMetric) bool {
	return m.UID == other.UID && m.Generation == other.Generation && maps.Equal(m.Labels, other.Labels)
}

// secretNames are the Secrets that the triggers name, each once, in order.
func (m *stabilizedMetric) secretNames() []string {
	var names []string
	for _, t := range m.spec.Triggers {
		if t.SecretRef != nil && !slices.Contains(names, t.SecretRef.Name) {
			names = append(names, t.SecretRef.Name)
		}
	}
	return names
}

// inputs are everything that a policy is built from.
type inputs struct {
	own map[string]string
	// triggers and secrets have one element per trigger.
	triggers, secrets []map[string]string
	// problems are errors that the parser cannot detect.
	problems []string
	// unreadable means that the spec could not be decoded, so the parser's errors are noise.
	unreadable bool
}

// inputsOf combines an object with its Secrets.
func inputsOf(m *stabilizedMetric, found secrets) inputs {
	if m.problem != nil {
		return inputs{unreadable: true, problems: []string{oneLine(m.problem)}}
	}
	r := inputs{own: m.spec.Own()}
	for i, t := range m.spec.Triggers {
		var entries map[string]string
		if t.SecretRef != nil {
			entries = texts(found.entries[t.SecretRef.Name])
			if reason := found.missing[t.SecretRef.Name]; reason != "" {
				r.problems = append(r.problems, fmt.Sprintf("triggers[%d].secretRef.name: %s", i, reason))
			}
		}
		if _, given := t.Metadata["type"]; given && (t.Type == "cpu" || t.Type == "memory") { // t.Values overwrites this key
			r.problems = append(r.problems, fmt.Sprintf("triggers[%d].metadata.type: removed in KEDA and not supported; use metricType", i))
		}
		r.triggers, r.secrets = append(r.triggers, t.Values()), append(r.secrets, entries)
	}
	return r
}

func texts(entries map[string][]byte) map[string]string {
	read := make(map[string]string, len(entries))
	for key, value := range entries {
		read[key] = string(value)
	}
	return read
}

// digest detects changes without keeping credentials.
func (r inputs) digest() [sha256.Size]byte {
	return sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q", r.own, r.triggers, r.secrets, r.problems))
}

// policy parses the inputs. Errors are in the policy's Invalid.
func (r inputs) policy(parser Parser, name string) *scaling.Policy {
	policy := parser.ParseMetric(name, r.own, r.triggers, r.secrets)
	if len(r.problems) == 0 {
		return policy
	}
	problems := r.problems
	if policy.Invalid != nil && !r.unreadable {
		found := strings.TrimPrefix(oneLine(policy.Invalid), scaling.ErrBadPolicy.Error()+": ")
		problems = append(slices.Clone(problems), found)
	}
	refused := *policy
	refused.Invalid = fmt.Errorf("%w: %s", scaling.ErrBadPolicy, strings.Join(problems, "; "))
	return &refused
}

func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }
