package scaling

import "github.com/dashpot-project/dashpot/pkg/decision"

// Types of package decision.
//
//nolint:revive // documented there
type (
	Activity     = decision.Activity
	Basis        = decision.Basis
	Checked      = decision.Checked
	Condition    = decision.Condition
	Cooldown     = decision.Cooldown
	Decision     = decision.Decision
	Detailed     = decision.Detailed
	Explanation  = decision.Explanation
	Fallback     = decision.Fallback
	HPA          = decision.HPA
	Input        = decision.Input
	Key          = decision.Key
	Mode         = decision.Mode
	Observation  = decision.Observation
	Outcome      = decision.Outcome
	Overruled    = decision.Overruled
	Owners       = decision.Owners
	Policy       = decision.Policy
	Query        = decision.Query
	Reading      = decision.Reading
	Record       = decision.Record
	Ref          = decision.Ref
	Result       = decision.Result
	Scope        = decision.Scope
	Scoped       = decision.Scoped
	Sibling      = decision.Sibling
	Sight        = decision.Sight
	Skipped      = decision.Skipped
	Stranded     = decision.Stranded
	Trigger      = decision.Trigger
	TriggerTrace = decision.TriggerTrace
)

// Constants of package decision.
const (
	CompanionMetric      = decision.CompanionMetric
	CompanionSource      = decision.CompanionSource
	ForeignZero          = decision.ForeignZero
	GapLimit             = decision.GapLimit
	KindScaledObject     = decision.KindScaledObject
	KindStabilizedMetric = decision.KindStabilizedMetric
	LostCondition        = decision.LostCondition
	PassThrough          = decision.PassThrough
	RecordVersion        = decision.RecordVersion
	Shadow               = decision.Shadow
	Stabilised           = decision.Stabilised
	TransparentBehavior  = decision.TransparentBehavior
)

// Errors of package decision.
var (
	ErrAmbiguousTarget = decision.ErrAmbiguousTarget
	ErrBadPolicy       = decision.ErrBadPolicy
	ErrNewerRecord     = decision.ErrNewerRecord
	ErrNoData          = decision.ErrNoData
	ErrNotRead         = decision.ErrNotRead
	ErrTooMany         = decision.ErrTooMany
	ErrUnobserved      = decision.ErrUnobserved
)

// Step calls [decision.Step].
func Step(in Input) Result { return decision.Step(in) }

// Explain calls [decision.Explain].
func Explain(d Decision) Explanation { return decision.Explain(d) }

// ActivityOf calls [decision.ActivityOf].
func ActivityOf(active bool) Activity { return decision.ActivityOf(active) }

// In calls [decision.In].
func In(q Query, s Scope) Query { return decision.In(q, s) }

// MarshalRecord calls [decision.MarshalRecord].
func MarshalRecord(r Record) ([]byte, error) { return decision.MarshalRecord(r) }

// UnmarshalRecord calls [decision.UnmarshalRecord].
func UnmarshalRecord(data []byte) (Record, error) { return decision.UnmarshalRecord(data) }
