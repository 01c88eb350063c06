// Package demo runs the real scaler and its web page in one process, with an in-memory state
// store and an embedded Redis queue. The workload, KEDA and the HPA are simulated, with
// shortened intervals. For comparison, internal/simulate replays the jobs with KEDA alone.
package demo
