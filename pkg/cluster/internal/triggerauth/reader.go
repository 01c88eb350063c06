package triggerauth

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	kindNamespaced = "TriggerAuthentication"
	kindCluster    = "ClusterTriggerAuthentication"
	kindSecret     = "Secret"
	kindConfigMap  = "ConfigMap"
)

var (
	kedaAPI    = schema.GroupVersion{Group: "keda.sh", Version: "v1alpha1"}
	scaledJobs = kedaAPI.WithResource("scaledjobs")

	errNotFound = errors.New("not found")
)

// reader gets the objects that one refresh needs, each of them once.
type reader struct {
	client   kubernetes.Interface
	custom   dynamic.Interface
	workload workload

	data map[dataRef]map[string]string
	pod  *corev1.PodSpec
}

// dataRef names a Secret or ConfigMap.
type dataRef struct{ kind, namespace, name string }

func (d dataRef) String() string { return d.kind + " " + d.namespace + "/" + d.name }

// authentication returns the referenced spec, and the namespace of its Secrets and ConfigMaps.
func (r *reader) authentication(ctx context.Context, ref authRef, kedaNamespace string) (spec authSpec, namespace string, err error) {
	switch ref.Kind {
	case "", kindNamespaced:
		err = r.get(ctx, kedaAPI.WithResource("triggerauthentications"), r.workload.namespace, ref.Name, &spec, "spec")
		return spec, r.workload.namespace, err
	case kindCluster:
		err = r.get(ctx, kedaAPI.WithResource("clustertriggerauthentications"), "", ref.Name, &spec, "spec")
		return spec, kedaNamespace, err
	}
	return spec, "", fmt.Errorf("authenticationRef.kind must be %s or %s", kindNamespaced, kindCluster)
}

// get decodes the field at a path of an object.
func (r *reader) get(ctx context.Context, resource schema.GroupVersionResource, namespace, name string, into any, path ...string) error {
	what := resource.GroupResource().String() + "/" + name
	u, err := r.custom.Resource(resource).Namespace(namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return classify(err, what, "grant the scaler's service account get on "+resource.GroupResource().String())
	}
	fields, _, err := unstructured.NestedMap(u.Object, path...)
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, into)
	}
	if err != nil {
		return fmt.Errorf("decode %s: %w", what, err)
	}
	return nil
}

// value returns one key of a Secret or ConfigMap.
func (r *reader) value(ctx context.Context, ref dataRef, key string) (string, error) {
	if len(validation.IsDNS1123Subdomain(ref.name)) > 0 {
		return "", fmt.Errorf("%s %q %w: the name is invalid", ref.kind, ref.name, errNotFound)
	}
	data, ok := r.data[ref]
	if !ok {
		var err error
		if data, err = r.fetch(ctx, ref); err != nil {
			err = classify(err, ref.String(), "add "+ref.namespace+" to the chart value rbac.secretNamespaces")
			if ref.namespace != r.workload.namespace {
				err = fmt.Errorf("%w; if KEDA runs in another namespace, set the chart value scaler.kedaNamespace", err)
			}
			return "", err
		}
		r.data[ref] = data
	}
	value, ok := data[key]
	if !ok {
		return "", fmt.Errorf("key %q %w in %s", key, errNotFound, ref)
	}
	return value, nil
}

func (r *reader) fetch(ctx context.Context, ref dataRef) (map[string]string, error) {
	if ref.kind == kindConfigMap {
		config, err := r.client.CoreV1().ConfigMaps(ref.namespace).Get(ctx, ref.name, metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		return config.Data, nil
	}
	secret, err := r.client.CoreV1().Secrets(ref.namespace).Get(ctx, ref.name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	data := make(map[string]string, len(secret.Data))
	for key, value := range secret.Data {
		data[key] = string(value)
	}
	return data, nil
}

// classify separates the API errors that a user must fix from transient ones.
func classify(err error, what, grant string) error {
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Errorf("%s %w", what, errNotFound)
	case apierrors.IsForbidden(err):
		return fmt.Errorf("%s is forbidden: %s", what, grant)
	}
	return fmt.Errorf("%s: %w: %w", what, scaling.ErrUnobserved, err)
}

func isTransient(err error) bool { return errors.Is(err, scaling.ErrUnobserved) }
