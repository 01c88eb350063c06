package decision

import (
	"errors"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Errors that an Observer wraps.
var (
	// ErrUnobserved means that the object has not been found in the cluster.
	ErrUnobserved = errors.New("not observed")
	// ErrAmbiguousTarget means that several HPAs use one metric, so a request does not
	// identify its scale target.
	ErrAmbiguousTarget = errors.New("ambiguous target")
)

// Observation is a workload's state in the cluster.
type Observation struct {
	// OpenLoop is true if the cluster is not watched. The last served count is assumed to be
	// applied, and the other fields are defaults.
	OpenLoop bool
	// UID is the object's UID, or empty if unknown.
	UID string
	// Job is true for a ScaledJob, which has no stored record.
	Job bool
	// Native is true for a plain HPA, without KEDA. Such an HPA holds the count on an error,
	// and scales to zero itself.
	Native bool
	// Target names the scale target, as apps/Deployment/worker.
	Target string
	// Spec and Status are spec.replicas and status.replicas of the scale target.
	Spec, Status int32
	// Revision orders the observations of one target: the greater is newer. It comes from the
	// API server, and is 0 if unknown.
	Revision uint64
	// Stale is true if the API server is unavailable, so the replica counts may be outdated.
	// It pauses scale-down.
	Stale bool
	// Bounds are the HPA's minReplicas (at least 1) and maxReplicas.
	Bounds algorithm.Bounds
	// ToZero is true if the workload may scale to zero: minReplicaCount or a plain HPA's
	// minReplicas is 0, or idleReplicaCount is set, and no KEDA annotation prevents it.
	ToZero bool
	// Cooldown is KEDA's cooldownPeriod, which starts after Dashpot's.
	Cooldown time.Duration
	// OtherWakes is true if another trigger of the ScaledObject can activate the workload. A
	// policy that cannot then need not stay active.
	OtherWakes bool
	// ValueType is true for metricType Value, which works in pass-through under KEDA only.
	ValueType bool
	// Fallback is the ScaledObject's spec.fallback, or nil.
	Fallback *ObjectFallback
	// Formula is true if KEDA combines the triggers in a scalingModifiers formula, which would
	// mistake an encoded replica count for a metric value.
	Formula bool
	// ZeroReason says what scaled the workload to zero, if Dashpot did not.
	ZeroReason string
	HPA        HPA
	// Siblings is set for a companion trigger.
	Siblings Siblings
}

// HPA is the observed state of the HPA that reads a metric.
type HPA struct {
	Name string
	// Target is its AverageValue target for the metric, or 0 if it does not use the metric.
	Target algorithm.Milli
	// Tolerance is meaningful if Target is not 0.
	Tolerance algorithm.Tolerance
	// Opaque describes the parts of its behavior that can alter a decided count.
	Opaque []string
	// WholeNumbers is true under KEDA before 2.17, which reads targets and values as
	// integers. Both are rounded up.
	WholeNumbers bool
	// Selector is a plain HPA's metric label selector. Empty matches everything.
	Selector string
	// Others is true if it has other metrics too. It follows the highest recommendation.
	Others bool
	// Owners lists all HPAs of the scale target, including this one, if there are several.
	Owners Owners
	// ScaledToZero is a plain HPA's condition of that name: it scaled to zero, and will scale
	// from zero. Disabled is true if it reports that 0 replicas have disabled scaling.
	ScaledToZero, Disabled bool
	// CannotWake explains why a plain HPA's behavior prevents scaling from zero, and the fix.
	// It is empty otherwise.
	CannotWake string
}

// Owners lists the HPAs that share a scale target. The HPA controller disables all of them
// while the target has pods.
type Owners struct {
	// Names has the first few in order, such as "keda-hpa-worker (ScaledObject worker)". It is
	// nil for fewer than two HPAs. More counts the rest.
	Names []string
	More  int
}
