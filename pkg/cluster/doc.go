// Package cluster connects Dashpot to the Kubernetes API.
//
//   - [Observer] reports the replicas, bounds and HPA of a scale target.
//   - [OpenLoop] replaces the Observer in a process that has no cluster.
//   - [Pods] measures the CPU and memory usage of pods.
//   - [Policies] builds policies from StabilizedMetrics and their Secrets.
//   - [Triggers] resolves the TriggerAuthentications of KEDA triggers.
//   - [Statuses] and [Events] report decisions to users.
//
// Informers convert each object to a small struct as it arrives, so pod templates and
// managed fields do not stay in memory.
package cluster
