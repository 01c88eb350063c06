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

// The Kinds of objects that carry a policy: one that KEDA asks for, and one that an HPA
// asks for itself.
const (
	KindScaledObject     = "ScaledObject"
	KindStabilizedMetric = "StabilizedMetric"
)

// Key names one record: whose it is, which workload it scales and by what. Two
// triggers of one ScaledObject have two records; so has one ScaledObject before and
// after it is pointed at another workload.
type Key struct {
	Ref
	Target string `json:"target"`
	// Record is the policy's.
	Record string `json:"record"`
}

// String is the key as one path: Kind/namespace/name/target/record.
func (k Key) String() string {
	return k.Kind + "/" + k.Namespace + "/" + k.Name + "/" + k.Target + "/" + k.Record
}

// Policy is what a user asked for. It is immutable once parsed, and safe to share.
type Policy struct {
	// Record tells the records of one object's policies apart. It does not change when
	// a policy is switched between pass-through and stabilised, nor with a target.
	Record string
	// Metric is the metric's name as KEDA's HPA knows it, without KEDA's sN- prefix.
	Metric string
	// Target is the HPA's AverageValue target for Metric.
	Target algorithm.Milli
	// Shared names the StabilizedMetric, of the object's namespace, whose policy is to be
	// followed in place of this one, which has a name and a target but no triggers;
	// empty for a policy of its own.
	Shared string
	// Invalid says why the policy cannot be followed, every problem at once; nil
	// for a good one. Metric and Target are set all the same: KEDA must always be
	// told a name.
	Invalid error
	// Warnings are problems that do not keep the policy from working.
	Warnings []string
	// Size is how long the metadata is that it was parsed from, keys and values, in bytes.
	Size int

	Triggers []Trigger
	// Behavior is nil in pass-through: the HPA's own windows and policies apply.
	Behavior *algorithm.Behavior
	// Cooldown is how long after the last active reading a stabilised workload
	// stays awake, at least; the scale-down window counts too.
	Cooldown time.Duration
	// Interval is how old readings may be before the triggers are read again.
	Interval time.Duration
	// Min and Max override the observed bounds of a stabilised policy.
	Min, Max *int32
	Fallback *Fallback
	// Shadow decides and reports, but sends what pass-through would send.
	Shadow bool
}

// placeSize is how much metadata a policy has that takes one place, in bytes. With all that
// is kept of them beside, 1,000 bytes are some 10 KiB of a process, and 60,000 were 210 KB.
const placeSize = 1 << 10

// Places is for how many policies this one counts where a process limits how many it takes on.
func (p *Policy) Places() int { return 1 + p.Size/placeSize }

// Stabilised reports whether the windows and policies are ours.
func (p *Policy) Stabilised() bool { return p.Behavior != nil }

// SharedAs is the policy under the metric and target of the one that names it: another
// object asks for it by them. What is remembered of that object is its own.
func (p *Policy) SharedAs(asking *Policy) *Policy {
	shared := *p
	shared.Metric, shared.Target = asking.Metric, asking.Target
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

// Trigger is one number to read and what it means.
type Trigger struct {
	// Type is the trigger's type, in KEDA's words: redis, redis-streams.
	Type string
	// Target is how much of the reading one replica takes.
	Target algorithm.Milli
	// Activation is the threshold that a reading must exceed to be work.
	Activation float64
	// Query says what to read. Only the source that parsed it looks inside.
	Query Query
	// Counts: the reading is a number of replicas, which a formula of its own has given,
	// tolerance and all. It is asked for as it is.
	Counts bool
	// Costly: the server has others to serve, and an answer costs it more than a look at
	// a number. It is read once per interval, even while a push stream waits for work.
	Costly bool
}

// Query is one question to one server.
type Query interface {
	// Server identifies the server and the credentials. Queries of one server are
	// read together, and share its fate when it is slow or down.
	Server() string
	// String names what is read, for traces and logs, without credentials. Every
	// request compares it with the names on file, so it should be at hand.
	String() string
}

// canWork reports whether any reading can be work at all. What pods use is none, as in
// KEDA, whose workloads that have triggers of no other kind are always active.
func (p *Policy) canWork() bool {
	return len(p.Triggers) == 0 || slices.ContainsFunc(p.Triggers, Trigger.canWork)
}

func (t Trigger) canWork() bool { return t.Activation < math.MaxFloat64 }

// onFile is the reading among those of a record that serves a trigger: one of the same
// question.
func (p *Policy) onFile(readings []Reading, trigger int, spec int32) (Reading, bool) {
	if trigger >= len(readings) || !readings[trigger].serves(p.Triggers[trigger], spec) {
		return Reading{}, false
	}
	return readings[trigger], true
}

// MaxReadingAge is how old a reading may be and still be decided on, while a server is too
// slow to be waited for, and how long a silence is no gap. An HPA that asks every 15 s
// about such a server gets readings of that age, and that must do; a server that has
// hung is another matter.
func (p *Policy) MaxReadingAge() time.Duration { return max(GapLimit, 2*p.Interval) }

// quiet is how long after the last active reading a stabilised workload may be put to sleep.
func (p *Policy) quiet() time.Duration { return max(p.Cooldown, p.Behavior.ScaleDown.Window) }

// Retention is how long what a record of this policy holds may still matter. No legal window or
// period is longer than MaxWindow.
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
