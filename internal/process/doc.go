// Package process holds the code that the scaler and the adapter share: flags, logging,
// health probes, Prometheus metrics, TLS, leader election and graceful shutdown.
package process
