package decision

import (
	"errors"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Errors that an Observer wraps.
var (
	// ErrUnobserved: the cluster shows nothing (yet) of an object.
	ErrUnobserved = errors.New("not observed")
	// ErrAmbiguousTarget: several HPAs ask for one metric, and nobody can say from here
	// for which of their targets.
	ErrAmbiguousTarget = errors.New("ambiguous target")
)

// Observation is what the cluster shows of a workload.
type Observation struct {
	// OpenLoop: nothing is observed; the last served count is taken as applied.
	// Every other field is then a default.
	OpenLoop bool
	// UID is the object's; empty if it is not known.
	UID string
	// Job: the object is a ScaledJob, which is served without a record.
	Job bool
	// Native: an HPA asks for the metric itself, without KEDA between. It holds at an
	// error, and scales to zero itself.
	Native bool
	// Target names the scale target, as apps/Deployment/worker.
	Target string
	// Spec and Status are spec.replicas and status.replicas of the scale target.
	Spec, Status int32
	// Revision is the API server's at which they were so: of two observations of one
	// target, that with the greater is the later one. 0 if it is not known.
	Revision uint64
	// Stale: the API server does not answer this process, so that something else may run by
	// now. Counts then only rise.
	Stale bool
	// Bounds are those of the HPA: at least 1, and maxReplicaCount.
	Bounds algorithm.Bounds
	// ToZero: the workload may be switched off: minReplicaCount is 0, or
	// idleReplicaCount is set, or a native HPA's minReplicas is 0; and no annotation of
	// KEDA's keeps what runs.
	ToZero bool
	// Cooldown is KEDA's own cooldownPeriod, which adds to ours.
	Cooldown time.Duration
	// OtherWakes: a trigger beside the one that asks can be work, so that a policy which
	// cannot need not keep the workload awake. Only of KEDA's.
	OtherWakes bool
	// ValueType is true for metricType Value, which works in pass-through under KEDA only.
	ValueType bool
	// Fallback is the ScaledObject's spec.fallback, or nil.
	Fallback *ObjectFallback
	// Formula: KEDA computes the HPA's one metric from what all triggers send. A value that
	// stands for a count would be computed with too. Only of KEDA's.
	Formula bool
	// ZeroReason says in words who scaled to zero, when it was not us.
	ZeroReason string
	HPA        HPA
}

// HPA is what is seen of the HPA that asks for a metric.
type HPA struct {
	Name string
	// Target is its AverageValue target for the metric; 0 if it does not ask for it.
	Target algorithm.Milli
	// Tolerance is what it applies. Meaningful if Target is not 0.
	Tolerance algorithm.Tolerance
	// Opaque lists what keeps it from being transparent, in words: empty if it
	// passes counts on untouched.
	Opaque []string
	// WholeNumbers is true under KEDA before 2.17, which reads targets and values as
	// integers. Both are rounded up.
	WholeNumbers bool
	// Selector is what it wants the metric's labels to match; empty for any. Only of a
	// native HPA.
	Selector string
	// Others: it has other metrics too, and follows the one that asks for most.
	Others bool
	// Owners are all HPAs of the scale target, this one too, if they are several.
	Owners Owners
	// ScaledToZero is the HPA's condition of that name: it wrote the zero itself, and
	// will wake the workload. Disabled: it says that it is, because of a zero that it
	// does not know to be its own. Both only of a native HPA.
	ScaledToZero, Disabled bool
	// CannotWake says in words why the HPA's own behavior keeps a workload at zero
	// for ever, with the cure; empty if it does not. Only of a native HPA.
	CannotWake string
}

// Owners are the HPAs that scale one target, if they are several. While the target has
// pods, the HPA controller lets none of them scale.
type Owners struct {
	// Names are the first few of them in words, in order, as native or keda-hpa-worker
	// (ScaledObject worker); nil if there is one HPA at most. More counts the rest.
	Names []string
	More  int
}
