// Package v1alpha1 defines StabilizedMetric, in the API group dashpot.dev.
//
// +kubebuilder:object:generate=true
// +groupName=dashpot.dev
package v1alpha1
