package decision

import (
	"slices"

	"github.com/dashpot-project/dashpot/pkg/algorithm"
)

// Scope is what is known of the workload that a question is asked for.
type Scope struct {
	// Namespace is that of the object that carries the policy, and of its workload.
	Namespace string
	// Target names the scale target, as apps/Deployment/worker; empty where nothing is
	// observed, and nothing below means anything then.
	Target string
	// Spec and Status are spec.replicas and status.replicas of the scale target.
	Spec, Status int32
	// Tolerance is the band within which the count stays as it is.
	Tolerance algorithm.Tolerance
}

// Scoped is a query that means something else for every workload, such as the CPU that
// its pods use.
type Scoped interface {
	Query
	// In is the query of one workload. It has the same String, and may have another
	// Server.
	In(s Scope) Query
}

// Detailed is a query whose answer depends on more than its name says: on the threshold
// with which a count was computed. A reading serves while the details are the same; what
// is remembered by the name outlives an edit of them.
type Detailed interface {
	Query
	// Asks is String with the details.
	Asks() string
}

// ReadingID is what a reading on file is known by.
func (t Trigger) ReadingID() string {
	if q, ok := t.Query.(Detailed); ok {
		return q.Asks()
	}
	return t.Query.String()
}

// NeedsWorkload reports whether the trigger can be read only for a workload that is
// observed: its reading is a count that follows from the present one, and no other's.
func (t Trigger) NeedsWorkload() bool {
	_, scoped := t.Query.(Scoped)
	return scoped && t.Counts
}

// serves reports whether a reading is of the question that a trigger asks, of a workload
// with these spec.replicas.
func (r Reading) serves(t Trigger, spec int32) bool {
	return r.Query == t.ReadingID() && (!t.NeedsWorkload() || r.Spec == spec)
}

// In is the query as it is asked for one workload.
func In(q Query, s Scope) Query {
	if scoped, ok := q.(Scoped); ok {
		return scoped.In(s)
	}
	return q
}

// Matches reports whether readings belong to the policy's triggers, for a workload with
// these spec.replicas.
func (p *Policy) Matches(readings []Reading, spec int32) bool {
	return slices.EqualFunc(readings, p.Triggers, func(r Reading, t Trigger) bool { return r.serves(t, spec) })
}

// Queries returns the query of each trigger, scoped to a workload.
func (p *Policy) Queries(namespace string, obs *Observation) []Query {
	queries, scope := make([]Query, len(p.Triggers)), p.scope(namespace, obs)
	for i, t := range p.Triggers {
		queries[i] = In(t.Query, scope)
	}
	return queries
}

func (p *Policy) scope(namespace string, obs *Observation) Scope {
	s := Scope{Namespace: namespace}
	if !obs.OpenLoop && !obs.Job {
		s.Target, s.Spec, s.Status = obs.Target, obs.Spec, obs.Status
		as := p.Mode()
		if as == Shadow { // the count is read once, for the value that is sent
			as = PassThrough
		}
		s.Tolerance = p.tolerance(as, obs.HPA)
	}
	return s
}
