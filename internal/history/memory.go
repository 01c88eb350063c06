package history

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// NewMemory returns a store for a single pod. A restart loses its contents.
func NewMemory() Store { return &memory{stored: map[decision.Ref]*memoryObject{}} }

type memory struct {
	mu     sync.Mutex
	stored map[decision.Ref]*memoryObject
}

type memoryObject struct {
	written time.Time
	heads   map[string]string
	rings   [ringCount][]string
}

func (m *memory) prune(_ context.Context, before time.Time) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.stored, func(_ decision.Ref, o *memoryObject) bool { return o.written.Before(before) })
	return len(m.stored), nil
}

func (m *memory) objects(context.Context) ([]decision.Ref, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Keys(m.stored)), nil
}

func (m *memory) heads(_ context.Context, objects []decision.Ref) ([]map[string]string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	heads := make([]map[string]string, len(objects))
	for i, ref := range objects {
		if o := m.stored[ref]; o != nil {
			heads[i] = maps.Clone(o.heads)
		}
	}
	return heads, nil
}

func (m *memory) entries(_ context.Context, object decision.Ref) ([]string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if o := m.stored[object]; o != nil {
		return slices.Concat(o.rings[:]...), nil
	}
	return nil, nil
}

func (m *memory) write(_ context.Context, updates []update, now time.Time, _ time.Duration) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, u := range updates {
		o := m.stored[u.object]
		if o == nil {
			o = &memoryObject{heads: map[string]string{}}
			m.stored[u.object] = o
		}
		o.written = now
		maps.Copy(o.heads, u.heads)
		maps.DeleteFunc(o.heads, func(_, head string) bool { return head == "" })
		for r, keep := range u.keep {
			if keep > 0 {
				all := append(o.rings[r], u.push[r]...) //nolint:gocritic // trimmed below
				o.rings[r] = slices.Delete(all, 0, max(0, len(all)-keep))
			}
		}
	}
	return nil
}
