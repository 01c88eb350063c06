package decision

import (
	"errors"
	"fmt"
	"time"
)

// Input is everything a decision depends on.
type Input struct {
	Key         Key
	Policy      *Policy
	Record      Record
	Observation Observation
	// Now is the store's clock. It only timestamps the decision and the next record.
	Now time.Time
	// Elapsed is how far the record's clock advances. It is never negative.
	Elapsed time.Duration
	// Blind is true if the record's age is unknown.
	Blind bool
	// Lost is true if the store has lost writes, possibly those of other pods too.
	Lost bool
	// Unsure is true if the record may omit decisions of other pods.
	Unsure bool
	// Outcomes has one new read result per trigger, or is nil to use the cached values.
	Outcomes []Outcome
	// Unsaved is true if the record has changes that the store lacks.
	Unsaved bool
	// Degraded is true if the store is unavailable and Record is the pod's local copy. It
	// pauses scale-down.
	Degraded bool
	// StoreErr is the cause of Degraded, if it is known.
	StoreErr error
}

// ErrBadInput is wrapped by Decision.Err if a caller of Step left out required input.
var ErrBadInput = errors.New("invalid input")

// problem describes what is wrong with the input, or returns "".
func (in *Input) problem() string {
	p := in.Policy
	switch {
	case p == nil:
		return "Policy is nil"
	case p.Invalid != nil: // the step only holds the replica count
		return ""
	case len(in.Outcomes) > 0 && len(in.Outcomes) < len(p.Triggers):
		return "Outcomes needs one entry per trigger, or none"
	case in.Observation.Bounds.Max < 1 && (!in.Observation.OpenLoop || p.Max == nil):
		return "Observation.Bounds is not set; use the HPA's minReplicas and maxReplicas"
	case p.Behavior != nil && p.Behavior.ScaleUp.Select == "" && len(p.Behavior.ScaleUp.Policies) == 0:
		return "Behavior.ScaleUp is not set; call Behavior.WithDefaults"
	}
	for i := range p.Triggers {
		if t := &p.Triggers[i]; t.Query == nil || t.Target <= 0 && !t.Counts {
			return fmt.Sprintf("Triggers[%d] needs a Query and a positive Target, in thousandths", i)
		}
	}
	return ""
}
