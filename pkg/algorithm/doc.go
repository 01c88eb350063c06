// Package algorithm implements the HorizontalPodAutoscaler algorithm. For the same inputs
// it gives the same replica counts and reasons as the controller of Kubernetes 1.37.
//
// Controller.Reconcile runs one complete sync. Its steps are also available as functions:
//
//	Recommend  computes the desired replicas for one metric
//	Combine    picks the result of several metrics
//	Stabilize  applies the stabilization windows
//	Limit      applies the scaling policies, minReplicas and maxReplicas
//
// Encode is the inverse: it finds the metric value that makes an HPA choose a count.
//
// Quantities are in thousandths (Milli). The package reads no clock: time is a
// time.Duration since an origin of the caller's choice.
package algorithm
