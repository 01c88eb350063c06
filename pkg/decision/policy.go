package decision

import (
	"math"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Ref names the object that carries a policy.
type Ref struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// The kinds of object that carry a policy, for KEDA and for a plain HPA.
const (
	KindScaledObject     = "ScaledObject"
	KindStabilizedMetric = "StabilizedMetric"
)

// Key identifies a record by object, scale target and policy. Each trigger of a
// ScaledObject has its own record, and changing the scale target starts a new one.
type Key struct {
	Ref
	Target string `json:"target"`
	// Record is Policy.Record.
	Record string `json:"record"`
}

// String is the key as one path: Kind/namespace/name/target/record.
func (k Key) String() string {
	return k.Kind + "/" + k.Namespace + "/" + k.Name + "/" + k.Target + "/" + k.Record
}

// Policy is a user's scaling configuration. It is immutable once parsed, and safe to share.
type Policy struct {
	// Record distinguishes the policies of one object. Editing the mode or a target does not
	// change it.
	Record string
	// Metric is the metric's name as KEDA's HPA knows it, without KEDA's sN- prefix.
	Metric string
	// Target is the HPA's AverageValue target for Metric.
	Target algorithm.Milli
	// Shared names a StabilizedMetric in the object's namespace whose policy replaces this
	// one. If it is set, this policy has a metric name and a target, but no triggers.
	Shared string
	// Invalid joins all validation errors, or is nil. Metric and Target are set either way,
	// because KEDA always needs a metric name.
	Invalid error
	// Warnings are problems that do not keep the policy from working.
	Warnings []string
	// Size is the length of the metadata's keys and values, in bytes.
	Size int

	Triggers []Trigger
	// Behavior is nil in pass-through: the HPA's own windows and policies apply.
	Behavior *algorithm.Behavior
	// Cooldown is the minimum time that a workload with Behavior stays active after the last
	// active value. A longer scale-down window extends it.
	Cooldown time.Duration
	// Interval is how long metric values are cached before the next read.
	Interval time.Duration
	// Min and Max override the observed bounds of a stabilised policy.
	Min, Max *int32
	Fallback *Fallback
	// Shadow decides and reports, but sends what pass-through would send.
	Shadow bool
	// Companion is true if the only trigger reads the other triggers of its ScaledObject.
	Companion bool
}

// quotaUnitBytes is the metadata size that counts as one more policy. Memory grows with
// it: 1,000 bytes of metadata take about 10 KiB, and 60,000 about 210 KB.
const quotaUnitBytes = 1 << 10

// Places returns how much this policy counts toward a pod's limit of policies.
func (p *Policy) Places() int { return 1 + p.Size/quotaUnitBytes }

// Stabilised reports whether Dashpot applies the stabilization windows and scaling policies.
func (p *Policy) Stabilised() bool { return p.Behavior != nil }

// SharedAs returns a copy with the metric name and target of the policy that refers to it.
// The referring object keeps its own scaling state.
func (p *Policy) SharedAs(referrer *Policy) *Policy {
	shared := *p
	shared.Metric, shared.Target = referrer.Metric, referrer.Target
	return &shared
}

// Mode is what the policy's decisions are used for.
func (p *Policy) Mode() Mode {
	switch {
	case p.Shadow && p.Stabilised():
		return Shadow
	case p.Stabilised():
		return Stabilised
	}
	return PassThrough
}

// Trigger is a metric query with its thresholds.
type Trigger struct {
	// Type is KEDA's trigger type, such as redis or redis-streams.
	Type string
	// Target is the metric value per replica.
	Target algorithm.Milli
	// Activation is the threshold that a value must exceed for the trigger to be active.
	Activation float64
	// Query says what to read. Only the source that parsed it looks inside.
	Query Query
	// Counts is true if the value is already a replica count, with the tolerance applied.
	Counts bool
	// Costly is true if a read is expensive for the server. The trigger is then read once per
	// interval, even while a push stream waits for activation.
	Costly bool
}

// Query describes one value to read from one server.
type Query interface {
	// Server identifies the server and the credentials. Queries of one server are read
	// together, so they are delayed and fail together.
	Server() string
	// String names the query for traces and logs, without credentials. It should be cheap,
	// because every request compares it with the cached readings.
	String() string
}

// canActivate reports whether any trigger can activate the workload. As in KEDA, CPU and
// memory triggers cannot, and a workload with only those is always active.
func (p *Policy) canActivate() bool {
	return len(p.Triggers) == 0 || slices.ContainsFunc(p.Triggers, Trigger.canActivate)
}

func (t Trigger) canActivate() bool { return t.Activation < math.MaxFloat64 }

// cached returns a trigger's reading, if it is for the same query.
func (p *Policy) cached(readings []Reading, trigger int, spec int32) (Reading, bool) {
	if trigger >= len(readings) || !readings[trigger].matches(p.Triggers[trigger], spec) {
		return Reading{}, false
	}
	return readings[trigger], true
}

// MaxReadingAge returns how long a cached value stays usable while its server is slow, and
// the longest pause in requests that is not a gap. It covers a slow server that is polled
// every 15 s, but not a hung one.
func (p *Policy) MaxReadingAge() time.Duration { return max(GapLimit, 2*p.Interval) }

// effectiveCooldown is the time from the last active value until scale to zero is allowed.
func (p *Policy) effectiveCooldown() time.Duration {
	return max(p.Cooldown, p.Behavior.ScaleDown.Window)
}

// Retention returns how long a record can affect decisions. No valid window or period
// exceeds MaxWindow.
func (p *Policy) Retention() time.Duration { return max(p.Cooldown, algorithm.MaxWindow) }

// ReadTimeout returns the longest time that a trigger needs for a read, or 0 if no query
// has a ReadTimeout method.
func (p *Policy) ReadTimeout() (longest time.Duration) {
	for _, t := range p.Triggers {
		if q, ok := t.Query.(interface{ ReadTimeout() time.Duration }); ok {
			longest = max(longest, q.ReadTimeout())
		}
	}
	return longest
}
