package decision

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Basis holds the inputs of the triggers' recommendations, so that traces can be built on
// demand. It shares the policy and the readings, which must not be modified.
type Basis struct {
	// Policy is nil if no trigger was evaluated.
	Policy *Policy
	// Readings are the cached metric values. Clock is the decision's time on the record's clock.
	Readings []Reading
	Clock    time.Duration
	// Spec is the observed spec.replicas. Running is the replica count in the HPA formula, and
	// Tolerance applies around it.
	Spec, Running int32
	Tolerance     algorithm.Tolerance
	// Lasting keeps a value usable until it expires, even if a later read has failed.
	Lasting bool
	// ValueType is true if the target applies to the whole value, not to each replica.
	ValueType bool
}

// TriggerTrace is what one trigger contributed.
type TriggerTrace struct {
	Type  string `json:"type"`
	Query string `json:"query"`
	// Known is false if no value was ever read; Value and AgeSeconds are then meaningless.
	Known      bool    `json:"known"`
	Value      float64 `json:"value"`
	AgeSeconds float64 `json:"ageSeconds"`
	Target     float64 `json:"target"`
	// Activation is the activation threshold, or nil if the trigger cannot activate a workload
	// or its source reports the activity.
	Activation *float64 `json:"activation,omitempty"`
	Active     bool     `json:"active"`
	// Recommended is this trigger's desired replicas. WithinTolerance is true if the tolerance
	// held it at the current count.
	Recommended     int32  `json:"recommended"`
	WithinTolerance bool   `json:"withinTolerance,omitempty"`
	Error           string `json:"error,omitempty"`
	// Note is the source's remark about Value.
	Note string `json:"note,omitempty"`
}

// Triggers returns a trace per trigger in the policy's order, or nil if none was evaluated.
func (b Basis) Triggers() []TriggerTrace {
	if b.Policy == nil {
		return nil
	}
	traces := make([]TriggerTrace, len(b.Policy.Triggers))
	for i := range traces {
		traces[i] = b.trace(i)
	}
	return traces
}

func (b Basis) trace(i int) TriggerTrace {
	t := b.Policy.Triggers[i]
	trace := TriggerTrace{Type: t.Type, Query: t.Query.String(), Target: t.Target.Float(), Error: b.fault(i)}
	if t.canActivate() {
		trace.Activation = &t.Activation
	}
	if r, ok := b.Policy.cached(b.Readings, i, b.Spec); ok && r.Known {
		trace.Known, trace.Value, trace.AgeSeconds, trace.Note = true, r.Value, (b.Clock - r.At).Seconds(), r.Note
		trace.Target = cmp.Or(r.Target, t.Target).Float()
		if r.Activity != 0 {
			trace.Activation = nil
		}
	}
	if r, ok := b.usable(i); ok {
		trace.Active = t.Active(r.Value, r.Activity)
		trace.Recommended, trace.WithinTolerance = b.recommended(i, trace.Value)
	}
	return trace
}

// usable returns a trigger's cached value, and whether a decision may use it. It returns a
// pointer because copies are a measurable part of a step.
func (b Basis) usable(i int) (*Reading, bool) {
	if i >= len(b.Readings) || !b.Readings[i].matches(b.Policy.Triggers[i], b.Spec) {
		return nil, false
	}
	r := &b.Readings[i]
	return r, r.Known && (b.Lasting || r.Error == "") && b.Clock-r.At <= b.Policy.MaxReadingAge()
}

// recommended returns a trigger's desired replicas for a usable value.
func (b Basis) recommended(i int, value float64) (replicas int32, held bool) {
	if b.Policy.Triggers[i].Counts {
		return int32(min(math.Ceil(value), math.MaxInt32)), false
	}
	usage, _ := algorithm.ToMilli(value) // validated before it was cached
	if b.ValueType {                     // an estimate: the HPA multiplies by the ready pods
		usage = usage.Times(max(1, b.Spec))
	}
	return algorithm.AverageValue(usage, cmp.Or(b.Readings[i].Target, b.Policy.Triggers[i].Target), b.Running, b.Tolerance)
}

// fault returns why a trigger's value is unusable, or "".
func (b Basis) fault(i int) string {
	r, ok := b.Policy.cached(b.Readings, i, b.Spec)
	query := b.Policy.Triggers[i].Query
	switch {
	case ok && r.Error != "":
		return r.Error
	case !ok || !r.Known:
		return "waiting for the first value of " + query.String()
	case b.Clock-r.At > b.Policy.MaxReadingAge():
		return fmt.Sprintf("%s: the last value is older than %v", query, b.Policy.MaxReadingAge())
	}
	return ""
}

// notReadError wraps ErrNotRead for all failed triggers. It builds its message lazily.
type notReadError struct{ basis Basis }

func (e *notReadError) Error() string {
	var lines []string
	for i := range e.basis.Policy.Triggers {
		if fault := e.basis.fault(i); fault != "" {
			lines = append(lines, ErrNotRead.Error()+": "+fault)
		}
	}
	return strings.Join(lines, "\n")
}

func (*notReadError) Unwrap() error { return ErrNotRead }

// Outcome is the result of one read: a finite, non-negative value, or an error that names
// the query.
type Outcome struct {
	Value float64
	// Spec is the workload's spec.replicas at the time of the read. The evaluator sets it.
	Spec int32
	// Activity and Target, unless zero, replace the trigger's activation threshold and target.
	// They are for sources that learn them only by reading. The HPA keeps the policy's target,
	// and the value is converted to it.
	Activity Activity
	Target   algorithm.Milli
	// ChangesIn, unless zero, is when Value rises without a write, as when a job becomes due.
	ChangesIn time.Duration
	// Note is an optional remark about Value for the user.
	Note string
	Err  error
}

// Fault returns an error if the read failed or its value is invalid.
func (o Outcome) Fault() error {
	if o.Err != nil {
		return o.Err
	}
	if o.Target < 0 {
		return fmt.Errorf("the source reported the target %v, which is not positive", o.Target.Float())
	}
	_, err := algorithm.ToMilli(o.Value)
	return err
}

// ErrNoData is wrapped by Outcome.Err if the source responded without a value.
var ErrNoData = errors.New("no data")
