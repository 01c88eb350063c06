package scaling

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// policyName is a Key without the target, which is not known where the cluster shows
// nothing.
type policyName struct {
	Ref
	record string
}

// verdict is the last decision on a policy.
type verdict struct {
	decision Decision
	at       time.Time
	places   int
}

// admit says why a policy is one too many, or has grown too large; nil if neither.
func (m *memory) admit(name policyName, places int) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sweep(time.Now())
	return m.full(name, m.more(name, places))
}

// more is how many places a policy takes more than it did. The caller holds the lock.
func (m *memory) more(name policyName, places int) int {
	if last, known := m.last[name]; known {
		return places - last.places
	}
	return places
}

// full says why there is no room for so many places more. The caller holds the lock.
func (m *memory) full(name policyName, more int) error {
	switch {
	case m.taken+more > m.most:
		return fmt.Errorf("%w policies: %s/%s is beyond the %d that this process takes on, see --max-policies", ErrTooMany, name.Namespace, name.Name, m.most)
	case m.share > 0 && m.namespaces[name.Namespace]+more > m.share:
		return fmt.Errorf("%w policies: %s/%s is beyond the %d that this process takes on of one namespace, see --max-per-namespace", ErrTooMany, name.Namespace, name.Name, m.share)
	}
	return nil
}

// drop forgets the last decision on a policy, if there is one. The caller holds the lock.
func (m *memory) drop(name policyName) {
	if last, known := m.last[name]; known {
		delete(m.last, name)
		m.take(name.Namespace, -last.places)
	}
}

// take counts what a namespace takes more than before. The caller holds the lock.
func (m *memory) take(namespace string, places int) {
	m.taken += places
	if m.namespaces[namespace] += places; m.namespaces[namespace] == 0 {
		delete(m.namespaces, namespace)
	}
}

// decided remembers a decision, fills in the one before it, if there was any, and reports
// whether it is remembered. One that was made without sight keeps the target that the
// policy last had. What nobody has seen, of which anybody may think up names, gets half of
// the room at most.
func (m *memory) decided(d *Decision, places int, before *Decision) (ok bool) {
	now := time.Now()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sweep(now)
	name := policyName{d.Key.Ref, d.Key.Record}
	more := m.more(name, places)
	// Of many who were admitted at the same moment the first are remembered.
	if m.full(name, more) != nil || more > 0 && errors.Is(d.Err, ErrUnobserved) && m.taken+more > m.most/2 {
		return false
	}
	last, known := m.last[name]
	if !known {
		last = &verdict{}
	}
	if more != 0 {
		m.last[name], last.places = last, places
		m.take(name.Namespace, more)
	}
	*before = last.decision
	last.decision, last.at = *d, now
	if d.Key.Target == "" {
		last.decision.Key.Target = before.Key.Target
	}
	return true
}

// decisions returns the last decision of every policy that was asked about within a time,
// in the order of their keys. Requests come in between: 200,000 decisions are 280 MB, and
// sorting them takes a second.
func (m *memory) decisions(within time.Duration) []Decision {
	now := time.Now()
	m.mu.Lock()
	verdicts := make([]*verdict, 0, len(m.last))
	for _, v := range m.last {
		if now.Sub(v.at) <= within {
			verdicts = append(verdicts, v)
		}
	}
	m.mu.Unlock()
	list := make([]Decision, len(verdicts))
	for i, v := range verdicts {
		m.mu.Lock()
		list[i] = v.decision
		m.mu.Unlock()
	}
	slices.SortFunc(list, func(a, b Decision) int { return a.Key.compare(b.Key) })
	return list
}
