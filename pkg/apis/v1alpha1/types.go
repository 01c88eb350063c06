package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Kind and Resource name the StabilizedMetric.
const (
	Kind     = "StabilizedMetric"
	Resource = "stabilizedmetrics"
)

// StabilizedMetric defines an external metric. A HorizontalPodAutoscaler (HPA)
// in the same namespace references it by name in
// spec.metrics[].external.metric.name. With behavior, its value is the desired
// replicas times the HPA's averageValue. Without behavior, it is the trigger's
// metric value. A KEDA trigger of type external or external-push references it
// with the metadata "metric: NAME".
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="!(self.metadata.name in ['status', 'finalize'])",message="a metric cannot be called status or finalize: Kubernetes reserves these names for namespace subresources"
// +kubebuilder:resource:path=stabilizedmetrics,singular=stabilizedmetric,shortName=smetric,categories=dashpot
// +kubebuilder:printcolumn:name="Trigger",type=string,JSONPath=`.spec.triggers[*].type`,description="The type of the first trigger"
// +kubebuilder:printcolumn:name="Reading",type=string,JSONPath=`.status.lastDecision.reading`,description="The metric value of the trigger that needs the most replicas"
// +kubebuilder:printcolumn:name="Replicas",type=integer,JSONPath=`.status.lastDecision.replicas`,description="Desired replicas"
// +kubebuilder:printcolumn:name="Active",type=boolean,JSONPath=`.status.lastDecision.active`,description="Whether the workload should have at least one replica"
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="ScalingActive")].reason`,description="The reason of the condition ScalingActive"
// +kubebuilder:printcolumn:name="Why",type=string,priority=1,JSONPath=`.status.lastDecision.why`,description="The decision's reason in one sentence"
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type StabilizedMetric struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec defines the triggers and the scaling behavior.
	Spec Spec `json:"spec"`
	// status reports the last decision and any problems. Dashpot's metrics adapter
	// writes it.
	//
	// +optional
	Status Status `json:"status,omitempty"`
}

// StabilizedMetricList is a list of StabilizedMetrics.
//
// +kubebuilder:object:root=true
type StabilizedMetricList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []StabilizedMetric `json:"items"`
}

// Spec defines the triggers and the scaling behavior.
//
// +kubebuilder:validation:XValidation:rule="!has(self.minReplicaCount) || !has(self.maxReplicaCount) || self.minReplicaCount <= self.maxReplicaCount",fieldPath=".minReplicaCount",message="must not be above maxReplicaCount",messageExpression="'minReplicaCount %d: must not be above maxReplicaCount %d'.format([self.minReplicaCount, self.maxReplicaCount])"
type Spec struct {
	// triggers lists from 1 to 16 metric sources. The trigger that needs the most
	// replicas is used.
	//
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Triggers []Trigger `json:"triggers"`
	// behavior sets stabilization windows, scaling policies and tolerances, in the
	// format of an HPA's spec.behavior. Dashpot applies them and keeps their state
	// across restarts. {} selects all defaults. If absent, metric values pass
	// through and the HPA's own behavior applies. If set, turn off the HPA's own
	// in both scaleUp and scaleDown: stabilizationWindowSeconds 0, one policy of
	// 100000 Pods per 1 second and, if the cluster supports the field, tolerance
	// "0".
	//
	// +optional
	Behavior *Behavior `json:"behavior,omitempty"`
	// cooldownPeriod is how many seconds to wait after a trigger was last active
	// before scaling to zero, from 0 to 2592000 (30 days). Defaults to 300.
	// Requires behavior and an HPA with minReplicas 0.
	//
	// +optional
	// +kubebuilder:default=300
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2592000
	CooldownPeriod *int32 `json:"cooldownPeriod,omitempty"`
	// interval is how many seconds a metric value is cached, from 1 to 300, like
	// KEDA's pollingInterval. Defaults to 5 for Redis and 15 for Prometheus. With
	// several triggers, the longest default applies.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=300
	Interval *int32 `json:"interval,omitempty"`
	// minReplicaCount raises the HPA's minReplicas, from 0 to 1000000. It must not
	// exceed maxReplicaCount. Requires behavior.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	MinReplicaCount *int32 `json:"minReplicaCount,omitempty"`
	// maxReplicaCount lowers the HPA's maxReplicas, from 1 to 1000000. Requires
	// behavior.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	MaxReplicaCount *int32 `json:"maxReplicaCount,omitempty"`
	// fallback sets the replica count to use while the triggers keep failing. If
	// absent, the current replicas are held.
	//
	// +optional
	Fallback *Fallback `json:"fallback,omitempty"`
	// shadow enables a dry run: the status reports what behavior would decide, but
	// the metric value passes through unchanged. Defaults to false.
	//
	// +optional
	// +kubebuilder:default=false
	Shadow bool `json:"shadow,omitempty"`
}

// Trigger is one metric source.
type Trigger struct {
	// type is the KEDA trigger type, such as redis, redis-streams or prometheus.
	// An unsupported type is reported in the status.
	//
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Type string `json:"type"`
	// metadata takes the same keys as KEDA's scaler of this type, such as listName
	// or query. Values are strings, so quote numbers: listLength: "5". An empty
	// value counts as absent.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="!('source' in self)",message="source is not allowed in metadata: use the trigger's type"
	// +kubebuilder:validation:XValidation:rule="!('type' in self)",message="type is not allowed in metadata: set it on the trigger"
	// +kubebuilder:validation:XValidation:rule="!('metric' in self)",message="metric is not allowed in metadata: a StabilizedMetric cannot reference another one"
	// +kubebuilder:validation:XValidation:rule="!('behavior' in self)",message="behavior is not allowed in metadata: set it in spec, next to triggers"
	// +kubebuilder:validation:XValidation:rule="!('cooldownPeriod' in self)",message="cooldownPeriod is not allowed in metadata: set it in spec, next to triggers"
	// +kubebuilder:validation:XValidation:rule="!('interval' in self)",message="interval is not allowed in metadata: set it in spec, next to triggers"
	// +kubebuilder:validation:XValidation:rule="!('minReplicaCount' in self)",message="minReplicaCount is not allowed in metadata: set it in spec, next to triggers"
	// +kubebuilder:validation:XValidation:rule="!('maxReplicaCount' in self)",message="maxReplicaCount is not allowed in metadata: set it in spec, next to triggers"
	// +kubebuilder:validation:XValidation:rule="!('fallback' in self)",message="fallback is not allowed in metadata: set it in spec, next to triggers"
	// +kubebuilder:validation:XValidation:rule="!('shadow' in self)",message="shadow is not allowed in metadata: set it in spec, next to triggers"
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.endsWith('FromEnv'))",message="a key that ends in FromEnv is not allowed in metadata: put the value in a Secret and name it in secretRef"
	Metadata map[string]string `json:"metadata,omitempty"`
	// secretRef names a Secret in the same namespace. Its credential keys, such as
	// password, are added to the metadata. Other keys are ignored. Setting a key
	// in both places is an error.
	//
	// +optional
	SecretRef *SecretReference `json:"secretRef,omitempty"`
}

// SecretReference names a Secret of the same namespace.
type SecretReference struct {
	// name is the Secret's name.
	//
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// Fallback sets the replica count to use while the triggers keep failing.
type Fallback struct {
	// after is how many seconds the triggers must fail before the fallback
	// applies, from 1 to 86400 (one day).
	//
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=86400
	After int32 `json:"after"`
	// replicas is the desired replicas during the fallback, from 0 to 1000000.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	Replicas int32 `json:"replicas"`
	// behavior selects whether the fallback can only scale up
	// (currentReplicasIfHigher, the default) or also down (static), as in KEDA.
	//
	// +optional
	// +kubebuilder:default=currentReplicasIfHigher
	// +kubebuilder:validation:Enum=currentReplicasIfHigher;static
	Behavior string `json:"behavior,omitempty"`
}
