// Package observed describes what KEDA and the HPA do with a workload. No decision depends on
// it: it explains replica counts that Dashpot did not choose.
package observed

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Workload is the cluster's view of an object and its scale target.
type Workload struct {
	// Job is true for a ScaledJob.
	Job bool
	// Replicas is spec.replicas, and Ready the number of ready pods. Both are -1 if unknown.
	Replicas, Ready int32
	// Triggers is how many of the object's triggers Dashpot may serve.
	Triggers int

	// Pause is the KEDA annotation that pauses scaling, if any.
	Pause   string
	Polling time.Duration
	// LastActive is KEDA's last poll that found a trigger active, or zero.
	LastActive time.Time
	// NotReady is true if KEDA reports an error of the object or of one of its triggers.
	NotReady bool
	// OtherActive names another trigger that is active.
	OtherActive string

	// Behavior is the HPA's, with defaults. It is nil if there is no HPA.
	Behavior *algorithm.Behavior
	// Restraint is the window or scaling policy that the HPA applied at its last sync, if any.
	Restraint algorithm.Reason
	// Other is the HPA's other metric that needs the most replicas.
	Other Metric
}

// Metric is a metric of an HPA and the replicas that it needs.
type Metric struct {
	Name     string
	Replicas int32
}

// KEDA's annotations that pause scaling.
const (
	PausedReplicas = "autoscaling.keda.sh/paused-replicas"
	Paused         = "autoscaling.keda.sh/paused"
	PausedScaleIn  = "autoscaling.keda.sh/paused-scale-in"
	PausedScaleOut = "autoscaling.keda.sh/paused-scale-out"
)
