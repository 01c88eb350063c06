package scaling

import "time"

// unread is what Answer.Unread says. It is no part of Answer, whose stack is there all the time.
//
//go:noinline
func (v *evaluation) unread() bool {
	return !v.step.d.Degraded && v.step.failing() && v.memory.tell(v.key, v.step.rec.ReadAt)
}

// read notes a read of this process, the one of a moment of the record's clock.
func (m *memory) read(key Key, at time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.memo(key, time.Now()).untold = at
}

// tell reports whether the failed read of a moment was made here, and nobody has been told of it
// yet. From then on it is told.
func (m *memory) tell(key Key, at time.Duration) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.memo(key, time.Now())
	if at == 0 || known.untold != at {
		return false
	}
	known.untold = 0
	return true
}
