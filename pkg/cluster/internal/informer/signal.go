package informer

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// DefaultTimeout is how long a request waits for an object to reach the cache.
const DefaultTimeout = 500 * time.Millisecond

// Signal notifies the callers of Await of a change. The zero value is ready for use.
type Signal struct {
	mu   sync.Mutex
	next chan struct{}
}

// subscribe returns a channel that the next Broadcast closes.
func (s *Signal) subscribe() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = make(chan struct{})
	}
	return s.next
}

// Broadcast makes every waiting caller repeat its lookup.
func (s *Signal) Broadcast() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next != nil {
		close(s.next)
		s.next = nil
	}
}

// Await repeats a lookup at every change while it returns scaling.ErrUnobserved, until the
// timeout or the context ends.
func Await[T any](ctx context.Context, timeout time.Duration, changed *Signal, lookup func() (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		next := changed.subscribe() // before the lookup, so that no change is missed
		found, err := lookup()
		if !errors.Is(err, scaling.ErrUnobserved) {
			return found, err
		}
		select {
		case <-next:
		case <-ctx.Done():
			return lookup() // the cause may have changed
		}
	}
}
