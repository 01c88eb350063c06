// Package delegate forwards external metrics requests to other adapters, such as KEDA's or
// prometheus-adapter. A cluster has one APIService for external metrics, so the adapter
// behind it receives the requests of every HPA.
//
// Each delegate has its own timeout, concurrency limit and circuit breaker, so a slow one
// affects only its own metrics. Values and Kubernetes Status errors are passed through.
package delegate
