// Package history keeps the recent decisions of each workload, in Redis or in memory.
//
// A decision is split into an Entry, which has its numbers in about 32 bytes, and Details,
// which have the names, settings and messages that rarely change. Each trigger of a workload
// has a head with its latest entry and its last few distinct Details. Older entries are in
// four rings of fixed size, so that frequent small changes cannot displace important ones.
package history

import (
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Unknown is a replica count that is missing.
const Unknown = -1

// Entry is one decision, and what the cluster did at that time.
type Entry struct {
	At time.Time
	// Policy tells the triggers of a ScaledObject apart. DetailsID identifies the Details.
	Policy, DetailsID uint16
	Flags             Flags

	// Current is the observed spec.replicas, and Basis the count in the HPA formula.
	Current, Basis int32
	// Desired is the recommendation, and Decided the count that the HPA should set.
	Desired, Decided    int32
	Stabilized, Limited decision.Checked
	// CooldownEnd is the end of Dashpot's cooldown, if no trigger is active.
	CooldownEnd time.Time

	// Readings has one element per Details.Triggers. Decider is an index, or -1.
	Readings []Reading
	Decider  int

	// Ready is the number of ready pods, and OtherReplicas the count that Details.Other needs.
	Ready, OtherReplicas int32
	// Restraint is the window or scaling policy that the HPA itself applied.
	Restraint algorithm.Reason
	// KEDACooldownEnd is when KEDA will scale to zero, if no trigger is active.
	KEDACooldownEnd time.Time
}

// Reading is a trigger's metric value.
type Reading struct {
	Value         float64
	Known, Active bool
}

// Flags are the yes-or-no facts of an Entry. Their values are stored.
type Flags uint32

// The bits of Flags.
const (
	// Awake is set if the workload should run.
	Awake Flags = 1 << iota
	// CanScaleToZero is set if the object allows it.
	CanScaleToZero
	// Settled is set once Current has not changed for SettleTime.
	Settled
	// CooldownOver is set once Dashpot's cooldown has ended.
	CooldownOver
	// KEDAActivates is set for an idle companion trigger, which reads no metrics.
	KEDAActivates
	// OtherActive is set if another trigger is active.
	OtherActive
	// Swallowed is set if the step to Decided is within the HPA's tolerance.
	Swallowed
	// Failed is set if Details.Error prevents a decision, and SourceFailed if that is a read.
	Failed
	SourceFailed
	// Fallback is set if Desired comes from a fallback.
	Fallback
	// HPADisabled is set if the HPA does not scale, for the reason in Details.Error.
	HPADisabled
	StoreDown
	APIServerDown
	// KEDANotReady is set if KEDA reports an error. Its message may have credentials, and is not kept.
	KEDANotReady
)

// SettleTime is long enough for most pods to become ready.
const SettleTime = 2 * time.Minute

// Has reports whether any of the bits is set.
func (f Flags) Has(bits Flags) bool { return f&bits != 0 }

// Details are the parts of a decision that rarely change.
type Details struct {
	ScaleTarget string        `json:"scaleTarget,omitempty"`
	Metric      string        `json:"metric,omitempty"`
	Mode        decision.Mode `json:"mode"`
	Job         bool          `json:"job,omitempty"`
	Companion   bool          `json:"companion,omitempty"`
	// ValueType is true for metricType Value.
	ValueType bool      `json:"valueType,omitempty"`
	Triggers  []Trigger `json:"triggers,omitempty"`
	// Policies is how many Dashpot triggers the object has at most, or 0 if unknown.
	Policies int `json:"policies,omitempty"`

	Min int32 `json:"min,omitempty"`
	Max int32 `json:"max,omitempty"`
	// Tolerance is the one that applies to the recommendation: down, then up.
	Tolerance [2]float64 `json:"tolerance"`
	// Behavior is Dashpot's, and HPABehavior the HPA's. Either may be nil.
	Behavior    *Behavior `json:"behavior,omitempty"`
	HPABehavior *Behavior `json:"hpaBehavior,omitempty"`
	// Cooldown is Dashpot's effective cooldown. All three are in seconds.
	Cooldown     int `json:"cooldown,omitempty"`
	KEDACooldown int `json:"kedaCooldown,omitempty"`
	Polling      int `json:"polling,omitempty"`

	// Pause is KEDA's annotation. Other names the metric or trigger that is not Dashpot's.
	Pause    string   `json:"pause,omitempty"`
	Other    string   `json:"other,omitempty"`
	Error    string   `json:"error,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
}

// Trigger is one metric query.
type Trigger struct {
	Query  string  `json:"query"`
	Target float64 `json:"target"`
	// Counts is true if the value is already a replica count.
	Counts bool `json:"counts,omitempty"`
}

// Behavior summarizes the scaling rules of both directions.
type Behavior struct {
	Up   Rules `json:"up"`
	Down Rules `json:"down"`
}

// Rules has the stabilization window in seconds, and the scaling policies in words.
type Rules struct {
	Window   int    `json:"window,omitempty"`
	Policies string `json:"policies,omitempty"`
}

// Record is an entry with its details.
type Record struct {
	Entry
	*Details
	// Notes are the sources' remarks on Readings. Only the latest record has them.
	Notes []string
	// Approximate is true if the details of that time are gone, and these are later ones.
	Approximate bool
}
