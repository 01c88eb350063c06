package scaling

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/fetch"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/keystate"
	"github.com/dashpot-project/dashpot/pkg/scaling/internal/registry"
)

// sweepEvery is how often idle keys and policies are evicted.
const sweepEvery = time.Minute

// memory adds a lock, a clock and eviction to the pod's pure state.
type memory struct {
	idle time.Duration

	mu       sync.Mutex
	keys     map[Key]*slot
	policies *registry.Registry
	swept    time.Time
}

// slot is everything that the pod keeps for one key.
type slot struct {
	keystate.Entry
	reads fetch.History
	// expires is when a record decided offline would have expired in the store.
	expires time.Time
	used    time.Time
}

func newMemory(limit, namespaceLimit int, idle time.Duration) *memory {
	return &memory{idle: idle, keys: map[Key]*slot{}, policies: registry.New(limit, namespaceLimit)}
}

// lock takes the lock, evicts idle entries if that is due, and returns the time.
func (m *memory) lock() time.Time {
	now := time.Now()
	m.mu.Lock()
	if now.Sub(m.swept) >= sweepEvery {
		m.sweep(now)
	}
	return now
}

func (m *memory) sweep(now time.Time) {
	m.swept = now
	maps.DeleteFunc(m.keys, func(_ Key, s *slot) bool { return now.Sub(s.used) > m.idle })
	if shrunk := m.policies.Evict(now.Add(-m.idle)); shrunk {
		m.keys = maps.Collect(maps.All(m.keys))
	}
}

// update calls f under the lock with the slot of a key, which it creates if needed.
func (m *memory) update(key Key, f func(s *slot, now time.Time)) {
	now := m.lock()
	defer m.mu.Unlock()
	s, ok := m.keys[key]
	if !ok {
		s = &slot{Entry: keystate.New()}
		m.keys[key] = s
	}
	s.used = now
	f(s, now)
}

// interrupted notes a response that was not stored. It creates no slot, so refused
// requests use no memory.
func (m *memory) interrupted(key Key) {
	m.mu.Lock()
	defer m.mu.Unlock()
	key.Target = cmp.Or(key.Target, m.policies.Target(registry.NameOf(key)))
	if s, ok := m.keys[key]; ok {
		s.Interrupted()
	}
}

func (m *memory) forget(key Key) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.keys[key] = &slot{Entry: keystate.Forgotten(), used: time.Now()}
	m.policies.Delete(registry.NameOf(key))
}

// dirty returns the keys to write back, each with its remaining TTL.
func (m *memory) dirty() map[Key]time.Duration {
	now := m.lock()
	defer m.mu.Unlock()
	keys := map[Key]time.Duration{}
	for key, s := range m.keys {
		if ttl := s.expires.Sub(now); s.Sync() == keystate.Dirty && ttl >= writeBackEvery {
			keys[key] = ttl
		}
	}
	return keys
}

func (m *memory) admit(name registry.Name, cost int) error {
	m.lock()
	defer m.mu.Unlock()
	return m.policies.Admit(name, cost)
}

func (m *memory) decided(d *Decision, cost int, previous *Decision) bool {
	now := m.lock()
	defer m.mu.Unlock()
	return m.policies.Put(d, cost, previous, now)
}

// decisions returns recent decisions, sorted by key. It releases the lock after each
// copy, because 200,000 decisions are 280 MB.
func (m *memory) decisions(within time.Duration) []Decision {
	m.mu.Lock()
	shared := m.policies.Since(time.Now().Add(-within))
	m.mu.Unlock()
	list := make([]Decision, len(shared))
	for i, d := range shared {
		m.mu.Lock()
		list[i] = *d
		m.mu.Unlock()
	}
	slices.SortFunc(list, func(a, b Decision) int { return compareKeys(&a.Key, &b.Key) })
	return list
}

func compareKeys(a, b *Key) int {
	return cmp.Or(
		strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name), strings.Compare(a.Kind, b.Kind),
		strings.Compare(a.Record, b.Record), strings.Compare(a.Target, b.Target),
	)
}
