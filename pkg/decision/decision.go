package decision

import (
	"errors"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Mode is what a policy's decisions are used for.
type Mode string

// The values of Mode. Shadow decides and reports, but sends the pass-through value.
const (
	PassThrough Mode = "pass-through"
	Stabilised  Mode = "stabilised"
	Shadow      Mode = "shadow"
)

// Stranded is why a plain HPA will not scale a workload from zero. It is empty if it will.
type Stranded string

// The values of Stranded. An HPA scales from zero only if its ScaledToZero condition is true.
const (
	// ForeignZero means that another client set replicas to 0.
	ForeignZero Stranded = "NotByHPA"
	// LostCondition means that the HPA scaled to zero, but lost the condition.
	LostCondition Stranded = "ConditionLost"
)

// Errors that a Decision may wrap. Test for them with errors.Is.
var (
	// ErrBadPolicy means that the user has to fix the policy.
	ErrBadPolicy = errors.New("invalid policy")
	// ErrNotRead means that a trigger could not be read.
	ErrNotRead = errors.New("trigger not read")
	// ErrTooMany means that the pod is at its limit of policies or streams. Existing ones are
	// still served.
	ErrTooMany = errors.New("too many")
)

// Decision is the response to one request and the facts behind it. Explain formats it.
type Decision struct {
	Key  Key
	Mode Mode
	// At is the time of the decision, and From the time of the record that it used, or zero
	// without one. Both are on the store's clock.
	At, From time.Time

	// Err is set if no value can be served. The response fields are then meaningless.
	Err error
	// Replicas is the decided count. Awake is true if the workload should run.
	Replicas int32
	Awake    bool
	// Active and Value are the response: Awake, and the metric value that makes the HPA choose
	// Replicas. In shadow mode they are the pass-through response.
	Active bool
	Value  algorithm.Milli
	// Held is the error because of which the replica count is held, or nil.
	Held error

	// Current and Status are the scale target's spec.replicas and status.replicas. In open
	// loop and in shadow mode, both are the last decided count.
	Current, Status int32
	// Running is the observed spec.replicas; meaningless in open loop.
	Running  int32
	Bounds   algorithm.Bounds
	OpenLoop bool
	// Formula is true if KEDA's scalingModifiers formula decides whether the workload is active.
	Formula bool
	// Degraded is true if the store is unavailable, which pauses scale-down.
	Degraded bool
	// StoreErr is the cause of Degraded, if it is known.
	StoreErr error
	// Stale is true if the API server is unavailable, which pauses scale-down.
	Stale bool

	// Basis is the input of the trigger traces. Decider is the index of the trigger with the
	// highest recommendation, or -1.
	Basis   Basis
	Decider int
	// Recommended is the largest of the triggers' counts.
	Recommended int32
	// Stabilized is the count after the stabilization windows, and Limited the count after the
	// scaling policies and bounds. Both are empty in pass-through.
	Stabilized, Limited Checked
	// Fallback is true if the recommendation comes from a fallback.
	Fallback bool

	// EverActive and LastActive say whether and when a trigger was last active.
	EverActive bool
	LastActive time.Time
	// CanSleep is true if the workload may scale to zero. CooldownUntil is then the end of the
	// cooldown, and Over is true once it has ended.
	CanSleep      bool
	CooldownUntil time.Time
	Over          bool
	// KEDACooldown is KEDA's cooldownPeriod, which starts after Dashpot's.
	KEDACooldown time.Duration

	// Swallowed is true if the HPA's tolerance keeps it from scaling to Replicas.
	Swallowed bool
	HPA       HPA
	// ZeroReason says what scaled the workload to zero, if Dashpot did not.
	ZeroReason string
	// Overruled is set if another client has set the same count repeatedly within an hour.
	Overruled Overruled
	// Stranded is set if a plain HPA will not scale the workload from zero.
	Stranded Stranded
	// Native is true for a plain HPA, without KEDA.
	Native bool
	// Companion is set for a companion trigger.
	Companion CompanionState
	Warnings  []string
}

// Checked is a count after one step of the algorithm.
type Checked struct {
	Replicas int32            `json:"replicas"`
	Reason   algorithm.Reason `json:"reason,omitempty"`
	// Until is when the constraint expires, or zero if it does not.
	Until time.Time `json:"until,omitzero"`
}
