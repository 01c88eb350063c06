package decision

import (
	"slices"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Scope describes the workload that a query is read for.
type Scope struct {
	// Namespace is the namespace of the policy's object and of the workload.
	Namespace string
	// Name is the object's name, and Idle is Observation.Idle. They are set for a companion.
	Name string
	Idle bool
	// Target names the scale target, such as apps/Deployment/worker. If none is observed, it
	// is empty and the fields below are meaningless.
	Target string
	// Spec and Status are spec.replicas and status.replicas of the scale target.
	Spec, Status int32
	// Tolerance is the band within which the count stays as it is.
	Tolerance algorithm.Tolerance
}

// Scoped is a query that depends on the workload, such as the CPU usage of its pods.
type Scoped interface {
	Query
	// In returns the query for one workload. It has the same String, but Server may differ.
	In(s Scope) Query
}

// Detailed is a query whose result depends on settings that String omits, such as a
// threshold. Editing them invalidates the cached value, but keeps the scaling state.
type Detailed interface {
	Query
	// Asks returns String plus those settings.
	Asks() string
}

// ReadingID returns the identity of the trigger's cached reading.
func (t Trigger) ReadingID() string {
	if q, ok := t.Query.(Detailed); ok {
		return q.Asks()
	}
	return t.Query.String()
}

// NeedsWorkload reports whether a read needs an observed workload, because the value is a
// replica count computed from the current one.
func (t Trigger) NeedsWorkload() bool {
	_, scoped := t.Query.(Scoped)
	return scoped && t.Counts
}

// matches reports whether the reading is valid for a trigger at these spec.replicas.
func (r Reading) matches(t Trigger, spec int32) bool {
	return r.Query == t.ReadingID() && (!t.NeedsWorkload() || r.Spec == spec)
}

// In returns the query scoped to a workload.
func In(q Query, s Scope) Query {
	if scoped, ok := q.(Scoped); ok {
		return scoped.In(s)
	}
	return q
}

// Matches reports whether readings belong to the policy's triggers, for a workload with
// these spec.replicas.
func (p *Policy) Matches(readings []Reading, spec int32) bool {
	return slices.EqualFunc(readings, p.Triggers, func(r Reading, t Trigger) bool { return r.matches(t, spec) })
}

// Queries returns the query of each trigger, scoped to a workload.
func (p *Policy) Queries(ref Ref, obs *Observation) []Query {
	queries, scope := make([]Query, len(p.Triggers)), p.scope(ref.Namespace, obs)
	if p.Companion {
		scope.Name, scope.Idle = ref.Name, obs.Idle()
	}
	for i, t := range p.Triggers {
		queries[i] = In(t.Query, scope)
	}
	return queries
}

func (p *Policy) scope(namespace string, obs *Observation) Scope {
	s := Scope{Namespace: namespace}
	if !obs.OpenLoop && !obs.Job {
		s.Target, s.Spec, s.Status = obs.Target, obs.Spec, obs.Status
		mode := p.Mode()
		if mode == Shadow { // the count is read once, for the value that is sent
			mode = PassThrough
		}
		s.Tolerance = p.tolerance(mode, obs.HPA)
	}
	return s
}
