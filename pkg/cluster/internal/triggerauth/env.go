package triggerauth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// maxReferences limits the $(NAME) references behind one variable. Nested references can
// otherwise expand exponentially.
const maxReferences = 64

var reference = regexp.MustCompile(`\$\$|\$\([^)]*\)`)

// resolveMetadata replaces the variable names in FromEnv keys by their values.
func (r *reader) resolveMetadata(ctx context.Context, stored map[string]string) (map[string]string, error) {
	resolved := maps.Clone(stored)
	for _, key := range slices.Sorted(maps.Keys(stored)) {
		if !isFromEnv(key) {
			continue
		}
		value, err := r.env(ctx, r.workload.container, stored[key])
		if err != nil && !errors.Is(err, errNotFound) {
			return nil, fmt.Errorf("resolve %s: %w", key, err)
		}
		resolved[key] = value
	}
	return resolved, nil
}

// env returns a variable of the workload's container, by default of the first one.
func (r *reader) env(ctx context.Context, container, name string) (string, error) {
	w := r.workload
	if r.pod == nil {
		path := []string{"spec", "template", "spec"}
		if w.resource == scaledJobs {
			path = []string{"spec", "jobTargetRef", "template", "spec"}
		}
		var pod corev1.PodSpec
		if err := r.get(ctx, w.resource, w.namespace, w.name, &pod, path...); err != nil {
			return "", err
		}
		r.pod = &pod
	}
	for i := range r.pod.Containers {
		if c := &r.pod.Containers[i]; container == "" || container == c.Name {
			return (&environment{reader: r, sources: c.EnvFrom}).lookup(ctx, c.Env, name)
		}
	}
	return "", fmt.Errorf("container %q %w in %s/%s", container, errNotFound, w.resource.Resource, w.name)
}

// environment resolves one variable, and reads only the objects that it may depend on.
type environment struct {
	*reader
	sources    []corev1.EnvFromSource
	references int
}

// lookup follows Kubernetes: the last definition wins, and env overrides envFrom.
func (e *environment) lookup(ctx context.Context, vars []corev1.EnvVar, name string) (string, error) {
	for i, v := range slices.Backward(vars) {
		if v.Name != name {
			continue
		}
		if v.ValueFrom == nil {
			return e.expand(ctx, vars[:i], v.Value)
		}
		if value, err := e.fromKey(ctx, v.ValueFrom); !errors.Is(err, errNotFound) {
			return value, err
		}
	}
	for _, source := range slices.Backward(e.sources) {
		if value, err := e.fromSource(ctx, source, name); !errors.Is(err, errNotFound) {
			return value, err
		}
	}
	return "", fmt.Errorf("environment variable %s, or the key that it references, %w", name, errNotFound)
}

func (e *environment) fromKey(ctx context.Context, from *corev1.EnvVarSource) (string, error) {
	if ref := from.SecretKeyRef; ref != nil {
		return e.value(ctx, dataRef{kindSecret, e.workload.namespace, ref.Name}, ref.Key)
	}
	if ref := from.ConfigMapKeyRef; ref != nil {
		return e.value(ctx, dataRef{kindConfigMap, e.workload.namespace, ref.Name}, ref.Key)
	}
	return "", errNotFound // field references have a value only inside a pod
}

func (e *environment) fromSource(ctx context.Context, source corev1.EnvFromSource, name string) (string, error) {
	switch key, ok := strings.CutPrefix(name, source.Prefix); {
	case ok && source.SecretRef != nil:
		return e.value(ctx, dataRef{kindSecret, e.workload.namespace, source.SecretRef.Name}, key)
	case ok && source.ConfigMapRef != nil:
		return e.value(ctx, dataRef{kindConfigMap, e.workload.namespace, source.ConfigMapRef.Name}, key)
	}
	return "", errNotFound
}

// expand replaces $(NAME) by an earlier variable and $$ by $. Unknown names stay as written.
func (e *environment) expand(ctx context.Context, earlier []corev1.EnvVar, text string) (string, error) {
	var failure error
	expanded := reference.ReplaceAllStringFunc(text, func(match string) string {
		if match == "$$" {
			return "$"
		}
		if e.references++; e.references > maxReferences {
			failure = fmt.Errorf("the environment variable has more than %d $(NAME) references", maxReferences)
			return ""
		}
		value, err := e.lookup(ctx, earlier, match[2:len(match)-1])
		if errors.Is(err, errNotFound) {
			return match
		}
		failure = cmp.Or(failure, err)
		return value
	})
	return expanded, failure
}
