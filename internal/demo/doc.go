// Package demo runs the real scaler in one process, with an in-memory state store and an
// embedded Redis queue. The workload, KEDA and the HPA are simulated, with shortened
// intervals. See test/e2e for tests against the real KEDA and HPA.
package demo
