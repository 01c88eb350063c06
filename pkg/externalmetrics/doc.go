// Package externalmetrics serves the Kubernetes external metrics API, from which a
// HorizontalPodAutoscaler reads a StabilizedMetric by name:
//
//	GET /apis/external.metrics.k8s.io/v1beta1/namespaces/NAMESPACE/METRIC
//
// It is an aggregated API server that delegates authentication and authorization to
// kube-apiserver. Reading a metric requires the verb list on the resource METRIC.
package externalmetrics
