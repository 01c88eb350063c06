// Package explain turns recorded decisions into the reports that the dashpot command and the
// web page show. Strings in a report contain users' text, such as queue names, unescaped.
package explain

import (
	"context"
	"errors"
	"time"
)

// Reader provides the reports. Times in sentences are in the given location.
type Reader interface {
	// List returns the matching workloads: problems first, then by namespace and name.
	List(ctx context.Context, filter Filter) (List, error)
	// Explain describes the last decision at or before a time, or the latest if it is zero.
	Explain(ctx context.Context, id ID, at time.Time, loc *time.Location) (Report, error)
	// Series returns the whole history of a workload.
	Series(ctx context.Context, id ID, loc *time.Location) (Series, error)
}

// Errors that a Reader wraps.
var (
	ErrNotFound = errors.New("no decision found")
	// ErrAmbiguous means that objects of several kinds have the name, and ID.Kind is empty.
	ErrAmbiguous = errors.New("ambiguous name")
)

// ID names a ScaledObject, ScaledJob or StabilizedMetric. Kind is optional in a request.
type ID struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// Filter selects a page of workloads.
type Filter struct {
	// Namespace is empty for all namespaces.
	Namespace string
	// Search has words that must all occur in namespace/name, the trigger or the state.
	Search string
	// Limit is 0 for no limit.
	Offset, Limit int
}

// List is a page of workloads. Total and Problems count all that match the filter.
type List struct {
	Workloads []Summary `json:"workloads"`
	Total     int       `json:"total"`
	Problems  int       `json:"problems"`
	// Notice says why the result may be incomplete, such as a Redis outage.
	Notice string `json:"notice,omitempty"`
}

// State is what a workload is doing.
type State string

// The values of State.
const (
	Steady      State = "Steady"
	ScalingUp   State = "ScalingUp"
	ScalingDown State = "ScalingDown"
	// Holding means that something keeps the replicas from the recommendation.
	Holding     State = "Holding"
	CoolingDown State = "CoolingDown"
	Inactive    State = "Inactive"
	Paused      State = "Paused"
	Failing     State = "Failing"
	// Unknown means that Dashpot has had no recent request for the workload.
	Unknown State = "Unknown"
)

// Cause is what determines the replica count.
type Cause string

// The causes within Dashpot.
const (
	CauseMetric      Cause = "Metric"
	CauseTolerance   Cause = "Tolerance"
	CauseWindow      Cause = "Window"
	CausePolicy      Cause = "Policy"
	CauseMaximum     Cause = "Maximum"
	CauseMinimum     Cause = "Minimum"
	CauseCooldown    Cause = "Cooldown"
	CauseNoActivity  Cause = "NoActivity"
	CauseSourceError Cause = "SourceError"
	CauseFallback    Cause = "Fallback"
	CauseError       Cause = "Error"
	CauseOutage      Cause = "Outage"
)

// The causes outside Dashpot.
const (
	CauseHPAWindow    Cause = "HPAWindow"
	CauseHPAPolicy    Cause = "HPAPolicy"
	CauseHPATolerance Cause = "HPATolerance"
	CauseHPADisabled  Cause = "HPADisabled"
	CauseKEDACooldown Cause = "KEDACooldown"
	CauseKEDAError    Cause = "KEDAError"
	CausePause        Cause = "Pause"
	CauseOtherTrigger Cause = "OtherTrigger"
	CausePodsNotReady Cause = "PodsNotReady"
	CauseNoRequests   Cause = "NoRequests"
)

// Summary is one row of a list. It describes the trigger that needs the most replicas.
type Summary struct {
	ID
	// ScaleTarget is such as apps/Deployment/worker, or empty if it is unknown.
	ScaleTarget string `json:"scaleTarget,omitempty"`
	// At is the time of the decision.
	At time.Time `json:"at"`
	// Mode is pass-through, stabilised or shadow.
	Mode    string `json:"mode"`
	Trigger string `json:"trigger,omitempty"`
	// Value is the metric value and Target its target. They are nil if unknown.
	Value  *float64 `json:"value"`
	Target *float64 `json:"target"`
	// Current is spec.replicas. Desired is the recommendation of the HPA formula, and Decided
	// the count after windows, scaling policies and bounds. They are nil if unknown.
	Current *int32 `json:"current"`
	Desired *int32 `json:"desired"`
	Decided *int32 `json:"decided"`

	State State `json:"state"`
	Cause Cause `json:"cause"`
	// Reason is the cause in a few words, without times.
	Reason string `json:"reason"`
	// Problem is true if the workload needs a user's attention.
	Problem bool `json:"problem"`
}

// Report explains one decision.
type Report struct {
	Summary
	// Headline is the explanation in one sentence.
	Headline string `json:"headline"`
	Steps    []Step `json:"steps"`
	// Next is nil if nothing changes while the metric value stays the same.
	Next *Next `json:"next,omitempty"`
	// Findings are problems and causes outside Dashpot.
	Findings []Finding `json:"findings,omitempty"`
	Warnings []string  `json:"warnings,omitempty"`
	// Changes are the last changes up to the decision, oldest first.
	Changes []Change `json:"changes,omitempty"`
	// Notice says why the report may be incomplete, such as a Redis outage.
	Notice string `json:"notice,omitempty"`
}

// Step is one step of the algorithm, with its numbers.
type Step struct {
	// Name is value, formula, tolerance, window, policy, bounds or cooldown.
	Name string `json:"name"`
	Text string `json:"text"`
	// Decisive is true for the step that determined the count.
	Decisive bool `json:"decisive,omitempty"`
}

// Next is the next change, provided that the metric value stays the same.
type Next struct {
	// At is zero if the time is unknown. The HPA acts at its first sync after it.
	At time.Time `json:"at,omitzero"`
	// Text is a sentence that includes the time.
	Text string `json:"text"`
}

// Finding is a cause and what a user can do about it. Fix may have several lines of YAML.
type Finding struct {
	Cause Cause  `json:"cause"`
	Text  string `json:"text"`
	Fix   string `json:"fix,omitempty"`
}

// Change is a change of the replica count or of its cause.
type Change struct {
	At time.Time `json:"at"`
	// From and To are the current replicas before and after. They are equal if only the
	// decision changed.
	From int32 `json:"from"`
	To   int32 `json:"to"`
	// Text is one sentence.
	Text string `json:"text"`
}

// Series is a workload's history, oldest first. Each sample holds until the next.
type Series struct {
	ID
	// Triggers names the entries of Sample.Values.
	Triggers []string `json:"triggers"`
	Samples  []Sample `json:"samples"`
	Changes  []Change `json:"changes"`
	Notice   string   `json:"notice,omitempty"`
}

// Sample has the numbers of Summary at one time. Nil is missing data.
type Sample struct {
	At      time.Time  `json:"at"`
	Values  []*float64 `json:"values"`
	Desired *int32     `json:"desired"`
	Decided *int32     `json:"decided"`
	Current *int32     `json:"current"`
}
