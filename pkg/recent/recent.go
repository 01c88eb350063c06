// Package recent is a cache that evicts entries that have not been used recently.
package recent

import (
	"sync"
	"time"
)

// Map is a cache with two generations. On rotation the old generation is dropped and the
// young one takes its place. Using an entry copies it to the young generation, so a hit
// needs no per-entry timestamp or list. It is safe for concurrent use.
type Map[K comparable, V any] struct {
	keep   time.Duration
	budget int
	cost   func(K) int // nil if the size is unbounded

	mu         sync.RWMutex
	young, old map[K]entry[K, V]
	size       int // total cost of young
	rotated    time.Time
}

// entry holds its key so that both generations share one copy of a long string.
type entry[K comparable, V any] struct {
	key   K
	value V
}

// New returns an empty cache that keeps an entry for at least keep after its last use.
func New[K comparable, V any](keep time.Duration) *Map[K, V] {
	return NewBounded[K, V](keep, 0, nil)
}

// NewBounded is like New, but rotates early when the total cost of a generation would
// exceed budget.
func NewBounded[K comparable, V any](keep time.Duration, budget int, cost func(K) int) *Map[K, V] {
	return &Map[K, V]{keep: keep, budget: budget, cost: cost, young: map[K]entry[K, V]{}, rotated: time.Now()}
}

// Get returns the value of a key, if it is cached.
func (m *Map[K, V]) Get(key K) (value V, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expire()
	e, ok := m.young[key]
	if !ok {
		if e, ok = m.old[key]; ok {
			m.insert(e)
		}
	}
	return e.value, ok
}

// GetBytes is m.Get(string(key)) without the allocation, for entries in frequent use.
func GetBytes[V any](m *Map[string, V], key []byte) (value V, ok bool) {
	m.mu.RLock()
	e, ok := m.young[string(key)]
	ok = ok && time.Since(m.rotated) < m.keep
	m.mu.RUnlock()
	if ok {
		return e.value, true
	}
	return m.Get(string(key))
}

// Put sets the value of a key.
func (m *Map[K, V]) Put(key K, value V) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expire()
	m.insert(entry[K, V]{key, value})
}

// Len returns the number of entries. An entry in both generations counts twice.
func (m *Map[K, V]) Len() int {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return len(m.young) + len(m.old)
}

func (m *Map[K, V]) insert(e entry[K, V]) {
	if m.cost != nil {
		if _, counted := m.young[e.key]; !counted {
			cost := m.cost(e.key)
			if m.size+cost > m.budget {
				m.rotate()
			}
			m.size += cost
		}
	}
	m.young[e.key] = e
}

func (m *Map[K, V]) expire() {
	age := time.Since(m.rotated)
	if age >= m.keep {
		m.rotate()
	}
	if age >= 2*m.keep {
		m.old = nil
	}
}

func (m *Map[K, V]) rotate() {
	m.old, m.young = m.young, map[K]entry[K, V]{}
	m.size, m.rotated = 0, time.Now()
}
