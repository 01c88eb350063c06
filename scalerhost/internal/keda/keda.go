// Package keda builds KEDA's scalers. It is the only package that imports them, because they
// take many minutes to compile.
package keda

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"time"

	"github.com/go-logr/logr"
	"github.com/kedacore/keda/v2/apis/keda/v1alpha1"
	"github.com/kedacore/keda/v2/pkg/scalers"
	"github.com/kedacore/keda/v2/pkg/scalers/authentication"
	"github.com/kedacore/keda/v2/pkg/scaling"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/dashpot-project/dashpot/scalerhost/internal/host"
)

// DiscardLogs silences KEDA's loggers, whose errors can contain connection strings.
func DiscardLogs() { log.SetLogger(logr.Discard()) }

// Build is a host.BuildFunc. KEDA does not export its lookup of scalers by type, so Build
// passes an in-memory ScaledJob to KEDA's scale handler.
func Build(ctx context.Context, t host.Trigger, timeout time.Duration) (host.Scaler, error) {
	handler := scaling.NewScaleHandler(authClient{trigger: t}, nil, nil, timeout, timeout, &events.FakeRecorder{}, &authentication.AuthClientSet{})
	cache, err := handler.GetScalersCache(ctx, scaledJob(t))
	if err != nil {
		return nil, err
	}
	return scaler{cache.Scalers[0].Scaler}, nil
}

func scaledJob(t host.Trigger) *v1alpha1.ScaledJob {
	metadata, container := maps.Clone(t.Metadata), corev1.Container{}
	for name, value := range t.Env {
		metadata[name+"FromEnv"] = name
		container.Env = append(container.Env, corev1.EnvVar{Name: name, Value: value})
	}
	job := &v1alpha1.ScaledJob{}
	// KEDA counts the users of shared AWS credentials by object name, so it must be unique.
	job.Kind, job.Namespace, job.Name = "ScaledJob", t.Namespace, "dashpot-"+rand.Text()
	job.Spec.JobTargetRef = &batchv1.JobSpec{}
	job.Spec.JobTargetRef.Template.Spec.Containers = []corev1.Container{container}
	job.Spec.Triggers = []v1alpha1.ScaleTriggers{{
		Type: t.Type, Metadata: metadata, AuthenticationRef: &v1alpha1.AuthenticationRef{Name: "request"},
	}}
	return job
}

// authClient presents a request's credentials as a TriggerAuthentication and its Secret.
type authClient struct {
	client.Client
	trigger host.Trigger
}

// Get is the only method that KEDA calls to resolve credentials.
func (c authClient) Get(_ context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	switch o := object.(type) {
	case *v1alpha1.TriggerAuthentication:
		for name := range c.trigger.Auth {
			o.Spec.SecretTargetRef = append(o.Spec.SecretTargetRef, v1alpha1.AuthSecretTargetRef{Parameter: name, Name: name, Key: name})
		}
		if c.trigger.PodIdentity != "" {
			o.Spec.PodIdentity = &v1alpha1.AuthPodIdentity{Provider: v1alpha1.PodIdentityProvider(c.trigger.PodIdentity)}
		}
	case *corev1.Secret:
		o.Data = map[string][]byte{key.Name: []byte(c.trigger.Auth[key.Name])}
	default:
		return fmt.Errorf("cannot get %T: the scaler host has no Kubernetes access", object)
	}
	return nil
}

type scaler struct{ scalers.Scaler }

// Read sums the scaler's values, as the HPA does.
func (s scaler) Read(ctx context.Context) (host.Sample, error) {
	specs := s.GetMetricSpecForScaling(ctx)
	if len(specs) != 1 || specs[0].External == nil || specs[0].External.Target.AverageValue == nil {
		return host.Sample{}, fmt.Errorf("the scaler has %d metrics; only one, with an AverageValue target, is supported", len(specs))
	}
	metric := specs[0].External
	values, active, err := s.GetMetricsAndActivity(ctx, metric.Metric.Name)
	if err != nil {
		return host.Sample{}, err
	}
	if len(values) == 0 {
		return host.Sample{}, fmt.Errorf("the scaler returned no value for %s", metric.Metric.Name)
	}
	sample := host.Sample{Target: metric.Target.AverageValue.AsFloat64Slow(), Active: active}
	for _, v := range values {
		sample.Value += v.Value.AsFloat64Slow()
	}
	return sample, nil
}
