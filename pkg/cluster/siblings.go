package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/dashpot-project/dashpot/internal/hpabehavior"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const forceActivationAnnotation = "autoscaling.keda.sh/force-activation"

func isCompanion(metric string) bool { return strings.HasPrefix(metric, scaling.CompanionMetric) }

// companionObject is what a companion trigger needs of its ScaledObject.
type companionObject struct {
	alone      bool
	activity   scaling.Activity
	lastActive time.Time
	thresholds []float64 // by trigger index
}

type companionManifest struct {
	Spec struct {
		Triggers []struct {
			Type     string            `json:"type"`
			Metadata map[string]string `json:"metadata"`
		} `json:"triggers"`
	} `json:"spec"`
	Status statusManifest `json:"status"`
}

// newCompanionObject returns nil for an object without a companion trigger.
func newCompanionObject(u *unstructured.Unstructured, triggers []trigger) *companionObject {
	var m companionManifest
	if !slices.ContainsFunc(triggers, func(t trigger) bool { return t.mayAccompany }) ||
		runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &m) != nil {
		return nil
	}
	c := &companionObject{alone: true, lastActive: m.Status.LastActiveTime.Time}
	for _, t := range m.Spec.Triggers {
		c.alone = c.alone && (isOfPods(t.Type) || strings.TrimSpace(t.Metadata["source"]) == scaling.CompanionSource)
		c.thresholds = append(c.thresholds, activationThreshold(t.Type, t.Metadata))
	}
	for metric, status := range m.Status.TriggersActivity {
		if _, name, ok := cutTriggerPrefix(metric); ok && !isCompanion(name) {
			c.activity = max(c.activity, scaling.ActivityOf(status.IsActive))
		}
	}
	if isSet(u.GetAnnotations(), forceActivationAnnotation) {
		c.activity = scaling.ActivityOf(true)
	}
	return c
}

// activationThreshold relies on KEDA's convention for the key, as in activationValue and
// activationLagThreshold.
func activationThreshold(triggerType string, metadata map[string]string) (threshold float64) {
	if triggerType == "cron" { // older KEDA versions report 1 outside the schedule
		return 1
	}
	for key, text := range metadata {
		if value, err := strconv.ParseFloat(text, 64); err == nil && strings.HasPrefix(key, "activation") && value > threshold {
			threshold = value
		}
	}
	return threshold
}

// companionHPA is what a companion trigger needs of its HPA.
type companionHPA struct {
	siblings []scaling.Sibling
	opaque   []string // of scale-down only
	stepWait time.Duration
}

// newCompanionHPA returns nil for an HPA without a companion's metric.
func newCompanionHPA(h *autoscalingv2.HorizontalPodAutoscaler, metrics []hpaMetric) *companionHPA {
	if !slices.ContainsFunc(metrics, func(m hpaMetric) bool { return isCompanion(m.name) }) {
		return nil
	}
	c := &companionHPA{opaque: hpabehavior.ScaleDownOverrides(h.Spec.Behavior), stepWait: hpabehavior.StepWait(h.Spec.Behavior)}
	for _, m := range h.Spec.Metrics {
		if m.External == nil {
			continue
		}
		sibling, target := scaling.Sibling{Metric: m.External.Metric.Name}, m.External.Target.AverageValue
		if target == nil {
			sibling.ValueType, target = true, m.External.Target.Value
		}
		sibling.Target = milliOf(target).Float()
		if _, name, _ := cutTriggerPrefix(sibling.Metric); !isCompanion(name) {
			c.siblings = append(c.siblings, sibling)
		}
	}
	return c
}

// observeSiblings completes the observation of a companion. Just after it was added, the
// cached objects may not have it yet.
func observeSiblings(obs *scaling.Observation, so *scaledObject, h *hpa) {
	s := &obs.Siblings
	s.Paused, s.StepWait = so.paused != "", hpabehavior.StepWait(nil)
	if c := so.companion; c != nil {
		s.None, s.Activity, s.CooldownLeft = c.alone, c.activity, max(0, time.Until(c.lastActive.Add(so.cooldown)))
	}
	if h != nil && h.companion != nil {
		s.StepWait, obs.HPA.Opaque = h.companion.stepWait, h.companion.opaque
	}
}

// ScaledObjects implements source.ScaledObjects. Its Observer must not be native.
type ScaledObjects struct {
	Clients  Clients
	Observer *Observer
}

// Siblings returns the external metrics of a ScaledObject's HPA, except those of companions.
func (s ScaledObjects) Siblings(namespace, name string) ([]scaling.Sibling, error) {
	so, ok := informer.Get[scaledObject](s.Observer.scaledObjects, namespace, name)
	if !ok {
		return nil, s.Observer.scaledObjects.NotFound(namespace, name)
	}
	h, ok := informer.Get[hpa](s.Observer.hpas, namespace, so.hpaName)
	if !ok || h.companion == nil || len(h.companion.siblings) == 0 {
		return nil, fmt.Errorf("KEDA has not written all triggers to HPA %s yet; if this persists, check the ScaledObject's Events", so.hpaName)
	}
	siblings := slices.Clone(h.companion.siblings)
	for i, sibling := range siblings {
		if index, _, ok := cutTriggerPrefix(sibling.Metric); ok && so.companion != nil && index < len(so.companion.thresholds) {
			siblings[i].Activation = so.companion.thresholds[index]
		}
	}
	return siblings, nil
}

// ReadSibling sends the request that the HPA controller sends for a metric.
func (s ScaledObjects) ReadSibling(ctx context.Context, namespace, name, metric string) ([]resource.Quantity, error) {
	result := s.Clients.Kubernetes.Discovery().RESTClient().Get().
		AbsPath("/apis/external.metrics.k8s.io/v1beta1").Namespace(namespace).Resource(metric).
		Param("labelSelector", "scaledobject.keda.sh/name="+name).
		SetHeader("Accept", "application/json").MaxRetries(0).Do(ctx)
	body, err := result.Raw()
	switch {
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("%w; grant Dashpot's scaler list on external.metrics.k8s.io", result.Error())
	case err != nil:
		return nil, fmt.Errorf("%w; check the ScaledObject's Events and KEDA's metrics server", result.Error())
	}
	var list struct {
		Items []struct {
			Value resource.Quantity `json:"value"`
		} `json:"items"`
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, fmt.Errorf("decode the response of the external metrics API: %w", err)
	}
	values := make([]resource.Quantity, len(list.Items))
	for i, item := range list.Items {
		values[i] = item.Value
	}
	return values, nil
}
