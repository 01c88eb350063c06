package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Status reports the last decision and any problems.
type Status struct {
	// observedGeneration is the generation of the spec that this status describes.
	//
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// conditions describe the last decision. ScalingActive, AbleToScale and
	// ScalingLimited have the same meaning as on a HorizontalPodAutoscaler.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// lastDecision summarizes the most recent scaling decision.
	//
	// +optional
	LastDecision *LastDecision `json:"lastDecision,omitempty"`
}

// LastDecision summarizes a scaling decision. After an error the counts are
// absent, not 0.
type LastDecision struct {
	// time is when the decision was made.
	Time metav1.Time `json:"time"`
	// horizontalPodAutoscaler is the name of the HPA that uses the metric.
	//
	// +optional
	HorizontalPodAutoscaler string `json:"horizontalPodAutoscaler,omitempty"`
	// reading is the metric value of the trigger that needs the most replicas.
	//
	// +optional
	Reading string `json:"reading,omitempty"`
	// currentReplicas is the workload's replica count before the decision.
	//
	// +optional
	CurrentReplicas *int32 `json:"currentReplicas,omitempty"`
	// recommendedReplicas is the replica count before stabilization windows,
	// scaling policies and bounds are applied.
	//
	// +optional
	RecommendedReplicas *int32 `json:"recommendedReplicas,omitempty"`
	// replicas is the desired replica count.
	//
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`
	// active is true if the workload should have at least one replica.
	//
	// +optional
	Active *bool `json:"active,omitempty"`
	// value is the external metric value that the HPA receives.
	//
	// +optional
	Value string `json:"value,omitempty"`
	// why is the decision's reason in one sentence.
	Why string `json:"why"`
}
