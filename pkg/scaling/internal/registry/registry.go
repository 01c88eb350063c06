// Package registry keeps the last decision of each policy and enforces the quotas on the
// number of policies. It is pure: the caller provides the time and the locking.
package registry

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Name identifies a policy. Unlike a key it has no scale target, which is unknown for an
// object that the cluster does not show.
type Name struct {
	decision.Ref
	Record string
}

// NameOf returns the name of a key's policy.
func NameOf(key decision.Key) Name { return Name{key.Ref, key.Record} }

type entry struct {
	last decision.Decision
	at   time.Time
	cost int
}

// Registry holds the policies that a Dashpot pod tracks.
type Registry struct {
	limit, namespaceLimit int

	entries    map[Name]*entry
	peak       int // of len(entries), since the map was allocated
	used       int
	namespaces map[string]int
}

// New returns an empty registry. A namespaceLimit of 0 means no limit per namespace.
func New(limit, namespaceLimit int) *Registry {
	return &Registry{limit: limit, namespaceLimit: namespaceLimit, entries: map[Name]*entry{}, namespaces: map[string]int{}}
}

// Admit returns an error if a policy of this cost would exceed a quota.
func (r *Registry) Admit(name Name, cost int) error {
	if e, ok := r.entries[name]; ok {
		cost -= e.cost
	}
	return r.check(name, cost)
}

func (r *Registry) check(name Name, growth int) error {
	switch {
	case r.used+growth > r.limit:
		return fmt.Errorf("%w policies: %s/%s exceeds the limit of %d; raise --max-policies", decision.ErrTooMany, name.Namespace, name.Name, r.limit)
	case r.namespaceLimit > 0 && r.namespaces[name.Namespace]+growth > r.namespaceLimit:
		return fmt.Errorf("%w policies: %s/%s exceeds the limit of %d per namespace; raise --max-per-namespace", decision.ErrTooMany, name.Namespace, name.Name, r.namespaceLimit)
	}
	return nil
}

// Put stores a decision and copies the one it replaces to previous. It reports false if
// there is no room, which concurrent requests may have taken since Admit.
func (r *Registry) Put(d *decision.Decision, cost int, previous *decision.Decision, now time.Time) bool {
	name := NameOf(d.Key)
	e, ok := r.entries[name]
	if !ok {
		e = &entry{}
	}
	growth := cost - e.cost
	// A client can invent names, so objects that are not in the cluster get half the quota.
	if r.check(name, growth) != nil || growth > 0 && errors.Is(d.Err, decision.ErrUnobserved) && r.used+growth > r.limit/2 {
		return false
	}
	if growth != 0 {
		r.entries[name], e.cost = e, cost
		r.charge(name.Namespace, growth)
	}
	*previous = e.last
	e.last, e.at = *d, now
	e.last.Key.Target = cmp.Or(d.Key.Target, previous.Key.Target)
	return true
}

// Target returns the last known scale target of a policy, or "".
func (r *Registry) Target(name Name) string {
	if e, ok := r.entries[name]; ok {
		return e.last.Key.Target
	}
	return ""
}

// Since returns the decisions made at or after a time. Put overwrites them in place.
func (r *Registry) Since(t time.Time) []*decision.Decision {
	list := make([]*decision.Decision, 0, len(r.entries))
	for _, e := range r.entries {
		if !e.at.Before(t) {
			list = append(list, &e.last)
		}
	}
	return list
}

// Delete removes a policy and frees its quota.
func (r *Registry) Delete(name Name) {
	if e, ok := r.entries[name]; ok {
		delete(r.entries, name)
		r.charge(name.Namespace, -e.cost)
	}
}

// Evict removes the policies last decided before a time. A Go map never frees buckets, so
// Evict reallocates it when less than half is in use, and reports whether it did.
func (r *Registry) Evict(before time.Time) (shrunk bool) {
	r.peak = max(r.peak, len(r.entries))
	for name, e := range r.entries {
		if e.at.Before(before) {
			r.Delete(name)
		}
	}
	if 2*len(r.entries) >= r.peak {
		return false
	}
	r.entries, r.peak = maps.Collect(maps.All(r.entries)), len(r.entries)
	return true
}

func (r *Registry) charge(namespace string, cost int) {
	r.used += cost
	if r.namespaces[namespace] += cost; r.namespaces[namespace] == 0 {
		delete(r.namespaces, namespace)
	}
}
