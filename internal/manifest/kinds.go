package manifest

import (
	"slices"
	"strconv"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
	"github.com/dashpot-project/dashpot/pkg/metadata"
)

// The kinds that configure autoscaling.
const (
	KindScaledObject     = "ScaledObject"
	KindScaledJob        = "ScaledJob"
	KindStabilizedMetric = "StabilizedMetric"
	KindHPA              = "HorizontalPodAutoscaler"
	KindVPA              = "VerticalPodAutoscaler"
)

var autoscalerKinds = []string{KindScaledObject, KindScaledJob, KindStabilizedMetric, KindHPA, KindVPA}

// IsAutoscaler reports whether the object has one of the kinds that configure autoscaling.
func (o *Object) IsAutoscaler() bool {
	return slices.Contains(autoscalerKinds, o.Kind)
}

// IntendedKind returns the autoscaler kind that the object's kind equals or misspells, or "".
func (o *Object) IntendedKind() string { return metadata.Nearest(o.Kind, autoscalerKinds) }

// ScaledObjectSpec is the spec of a KEDA 2.21 ScaledObject. KEDA's own type would link its
// admission webhooks and controller-runtime.
type ScaledObjectSpec struct {
	ScaleTargetRef struct {
		autoscalingv2.CrossVersionObjectReference `json:",inline"`
		EnvSourceContainerName                    string `json:"envSourceContainerName"`
	} `json:"scaleTargetRef"`
	PollingInterval       int32  `json:"pollingInterval"`
	InitialCooldownPeriod int32  `json:"initialCooldownPeriod"`
	CooldownPeriod        int32  `json:"cooldownPeriod"`
	IdleReplicaCount      *int32 `json:"idleReplicaCount"`
	MinReplicaCount       int32  `json:"minReplicaCount"`
	MaxReplicaCount       int32  `json:"maxReplicaCount"`
	Advanced              struct {
		HPA struct {
			Name     string                                         `json:"name"`
			Behavior *autoscalingv2.HorizontalPodAutoscalerBehavior `json:"behavior"`
		} `json:"horizontalPodAutoscalerConfig"`
		RestoreToOriginalReplicaCount bool `json:"restoreToOriginalReplicaCount"`
		ScalingModifiers              struct {
			Formula          string `json:"formula"`
			Target           string `json:"target"`
			ActivationTarget string `json:"activationTarget"`
			MetricType       string `json:"metricType"`
		} `json:"scalingModifiers"`
	} `json:"advanced"`
	Triggers []Trigger `json:"triggers"`
	Fallback *struct {
		FailureThreshold int32  `json:"failureThreshold"`
		Replicas         int32  `json:"replicas"`
		Behavior         string `json:"behavior"`
	} `json:"fallback"`
}

// ScaledObject decodes the object's spec, with KEDA's defaults. For a ScaledJob, only the
// triggers are meaningful.
func (o *Object) ScaledObject() (*ScaledObjectSpec, error) {
	spec := DefaultScaledObject(o.Name)
	return spec, o.Decode(spec, "spec")
}

// DefaultScaledObject returns KEDA's defaults for a ScaledObject with this name.
func DefaultScaledObject(name string) *ScaledObjectSpec {
	spec := &ScaledObjectSpec{PollingInterval: 30, CooldownPeriod: 300, MaxReplicaCount: 100}
	spec.ScaleTargetRef.APIVersion, spec.ScaleTargetRef.Kind = "apps/v1", "Deployment"
	spec.Advanced.HPA.Name = "keda-hpa-" + name
	return spec
}

// ScalesToZero reports whether KEDA deactivates the workload after its cooldown.
func (s *ScaledObjectSpec) ScalesToZero() bool {
	return s.MinReplicaCount == 0 || s.IdleReplicaCount != nil
}

// Bounds returns minReplicas and maxReplicas of the HPA that KEDA creates.
func (s *ScaledObjectSpec) Bounds() algorithm.Bounds {
	return algorithm.Bounds{Min: max(1, s.MinReplicaCount), Max: s.MaxReplicaCount}
}

// Cooldown returns cooldownPeriod as a duration.
func (s *ScaledObjectSpec) Cooldown() time.Duration {
	return time.Duration(s.CooldownPeriod) * time.Second
}

// Trigger is a trigger of a ScaledObject or ScaledJob.
type Trigger struct {
	Type              string            `json:"type"`
	Name              string            `json:"name"`
	UseCachedMetrics  bool              `json:"useCachedMetrics"`
	MetricType        string            `json:"metricType"`
	Metadata          map[string]string `json:"metadata"`
	AuthenticationRef *struct {
		Name string `json:"name"`
		Kind string `json:"kind"`
	} `json:"authenticationRef"`
}

// IsExternal reports whether an external scaler, such as Dashpot, serves the trigger.
func (t Trigger) IsExternal() bool { return t.Type == "external" || t.Type == "external-push" }

// Source returns the source key of an external trigger, and the type of any other.
func (t Trigger) Source() string {
	if t.IsExternal() {
		return strings.TrimSpace(t.Metadata["source"])
	}
	return t.Type
}

// IsCompanion reports whether this is a companion trigger.
func (t Trigger) IsCompanion() bool { return t.Source() == decision.CompanionSource }

// IsResource reports whether the trigger measures CPU or memory.
func (t Trigger) IsResource() bool { return t.Source() == "cpu" || t.Source() == "memory" }

// CanActivate reports whether the trigger alone can scale a workload from zero.
func (t Trigger) CanActivate() bool { return !t.IsResource() && !t.IsCompanion() }

// TriggerPath returns the path of a trigger, or of a field in it.
func TriggerPath(index int, field ...string) []string {
	return append([]string{"spec", "triggers", strconv.Itoa(index)}, field...)
}

// BehaviorPath returns the path of a ScaledObject's HPA behavior, or of a field in it.
func BehaviorPath(field ...string) []string {
	return append([]string{"spec", "advanced", "horizontalPodAutoscalerConfig", "behavior"}, field...)
}
