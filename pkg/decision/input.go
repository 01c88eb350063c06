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
	// Now is the store's clock. It dates the decision and the next record, and
	// nothing is computed from it.
	Now time.Time
	// Elapsed is what the record's clock has to advance. Never negative.
	Elapsed time.Duration
	// Blind: nobody knows how much time has passed since the record was made.
	Blind bool
	// Lost: the store has lost what this process remembers; others may have known more.
	Lost bool
	// Unsure: others may have decided what the record does not show.
	Unsure bool
	// Outcomes are fresh readings, one per trigger; nil if the record's serve.
	Outcomes []Outcome
	// Unsaved: the record holds something that the store does not have yet.
	Unsaved bool
	// Degraded: the record is what this process remembers, for the store does not
	// answer. Counts then only rise.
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
