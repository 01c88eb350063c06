package v1alpha1

import "k8s.io/apimachinery/pkg/util/intstr"

// Behavior says how fast the number of replicas may change.
type Behavior struct {
	// scaleUp has the rules for scaling up. By default the workload doubles or
	// adds 4 pods every 15 seconds, whichever is more, with no stabilization
	// window.
	//
	// +optional
	// +kubebuilder:default={}
	ScaleUp *ScaleUp `json:"scaleUp,omitempty"`
	// scaleDown has the rules for scaling down. By default the workload scales to
	// the highest recommendation of the last 300 seconds, with no rate limit.
	//
	// +optional
	// +kubebuilder:default={}
	ScaleDown *ScaleDown `json:"scaleDown,omitempty"`
}

// The type of a tolerance in Go is not a resource.Quantity: to read 1e-999999999 as one
// takes minutes, and so would the list with that object in it. Its rule lets exponents
// of two digits pass, and the policy's parser reads the text.

// ScaleUp says how the workload may grow.
type ScaleUp struct {
	// stabilizationWindowSeconds is how many seconds of past recommendations are
	// considered, from 0 to 3600. The lowest is used. Defaults to 0.
	//
	// +optional
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=3600
	StabilizationWindowSeconds *int32 `json:"stabilizationWindowSeconds,omitempty"`
	// selectPolicy selects the scaling policy that allows the largest change (Max,
	// the default) or the smallest (Min). Disabled turns off scaling in this
	// direction.
	//
	// +optional
	// +kubebuilder:default=Max
	SelectPolicy SelectPolicy `json:"selectPolicy,omitempty"`
	// policies lists from 1 to 16 limits on the scale-up rate. Defaults to 4 pods
	// or 100 percent every 15 seconds.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:default={{type: Pods, value: 4, periodSeconds: 15}, {type: Percent, value: 100, periodSeconds: 15}}
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Policies []RatePolicy `json:"policies,omitempty"`
	// tolerance is the fraction by which the metric value may exceed the target
	// without scaling up: a quoted number or quantity from 0 to 1000000. Defaults
	// to "0.1" (10 percent).
	//
	// +optional
	// +kubebuilder:default="0.1"
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="string(self).matches('^[+-]?([0-9]+[.]?[0-9]*|[.][0-9]+)([numkM]|[eE][+-]?[0-9]{1,2})?$') && isQuantity(string(self)) && !quantity(string(self)).isLessThan(quantity('0')) && !quantity(string(self)).isGreaterThan(quantity('1000000'))",message="must be a quoted number or quantity from 0 to 1000000, such as \"0.1\" or 100m"
	Tolerance *intstr.IntOrString `json:"tolerance,omitempty"`
}

// ScaleDown says how the workload may shrink.
type ScaleDown struct {
	// stabilizationWindowSeconds is how many seconds of past recommendations are
	// considered, from 0 to 3600. The highest is used. Defaults to 300.
	//
	// +optional
	// +kubebuilder:default=300
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=3600
	StabilizationWindowSeconds *int32 `json:"stabilizationWindowSeconds,omitempty"`
	// selectPolicy selects the scaling policy that allows the largest change (Max,
	// the default) or the smallest (Min). Disabled turns off scaling in this
	// direction.
	//
	// +optional
	// +kubebuilder:default=Max
	SelectPolicy SelectPolicy `json:"selectPolicy,omitempty"`
	// policies lists from 1 to 16 limits on the scale-down rate. Defaults to 100
	// percent every 15 seconds.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:default={{type: Percent, value: 100, periodSeconds: 15}}
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Policies []RatePolicy `json:"policies,omitempty"`
	// tolerance is the fraction by which the metric value may fall below the
	// target without scaling down: a quoted number or quantity from 0 to 1000000.
	// Defaults to "0.1" (10 percent).
	//
	// +optional
	// +kubebuilder:default="0.1"
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="string(self).matches('^[+-]?([0-9]+[.]?[0-9]*|[.][0-9]+)([numkM]|[eE][+-]?[0-9]{1,2})?$') && isQuantity(string(self)) && !quantity(string(self)).isLessThan(quantity('0')) && !quantity(string(self)).isGreaterThan(quantity('1000000'))",message="must be a quoted number or quantity from 0 to 1000000, such as \"0.1\" or 100m"
	Tolerance *intstr.IntOrString `json:"tolerance,omitempty"`
}

// SelectPolicy is the choice between policies.
//
// +kubebuilder:validation:Enum=Max;Min;Disabled
type SelectPolicy string

// RatePolicy limits the change in a period.
type RatePolicy struct {
	// type is the unit of value: Pods, or Percent of the replicas at the start of
	// the period.
	//
	// +kubebuilder:validation:Enum=Pods;Percent
	Type string `json:"type"`
	// value is the largest change per period, from 1 to 1000000.
	//
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	Value int32 `json:"value"`
	// periodSeconds is the period's length in seconds, from 1 to 1800.
	//
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1800
	PeriodSeconds int32 `json:"periodSeconds"`
}
