// Package fetch runs source reads in the background. Concurrent requests share one read,
// and requests do not wait for a server that is known to be slow.
package fetch

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// slowExpiry removes slow servers that no trigger reads any more.
const slowExpiry = 15 * time.Minute

// Group tracks the reads in flight, each with a result of type T. It is not a
// singleflight.Group, because the end of a read and the slow marks change under one lock.
type Group[T any] struct {
	source  Source
	maxWait time.Duration

	mu      sync.Mutex
	flights map[string]*Flight[T]
	slow    map[string]time.Time // by server: when a wait for it last timed out
}

// Flight is one read.
type Flight[T any] struct {
	// Result is valid once Wait has returned true.
	Result T

	servers []string
	done    chan struct{}
}

// NewGroup returns a group whose callers normally wait at most maxWait.
func NewGroup[T any](source Source, maxWait time.Duration) *Group[T] {
	return &Group[T]{source: source, maxWait: maxWait, flights: map[string]*Flight[T]{}, slow: map[string]time.Time{}}
}

// Job is the work of a flight. It calls read at most once, and stores the outcomes.
type Job[T any] func(ctx context.Context, read func() []decision.Outcome) T

// Join returns the flight with an id. If there is none, it starts job in the background.
func (g *Group[T]) Join(id string, queries []decision.Query, timeout time.Duration, job Job[T]) *Flight[T] {
	g.mu.Lock()
	defer g.mu.Unlock()
	if f, ok := g.flights[id]; ok {
		return f
	}
	f := &Flight[T]{servers: slices.Collect(maps.Keys(byServer(queries))), done: make(chan struct{})}
	g.flights[id] = f
	go func() {
		quick := false
		ctx, cancel := context.WithTimeout(context.Background(), 2*timeout) // to read, then to store
		defer cancel()
		f.Result = job(ctx, func() []decision.Outcome {
			started := time.Now()
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			outcomes := ReadAll(ctx, g.source, queries)
			quick = time.Since(started) < g.maxWait
			return outcomes
		})
		g.finish(id, f, quick)
	}()
	return f
}

func (g *Group[T]) finish(id string, f *Flight[T], quick bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.flights, id)
	if quick {
		for _, server := range f.servers {
			delete(g.slow, server)
		}
	}
	close(f.done)
}

// Wait reports whether the flight finished in time. A caller that cannot respond without
// it sets required, and waits three times as long, even for a slow server.
func (g *Group[T]) Wait(ctx context.Context, f *Flight[T], required bool) bool {
	wait := g.maxWait
	switch {
	case f.finished():
		return true
	case required:
		wait *= 3
	case g.isSlow(f):
		return false
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-f.done:
		return true
	case <-ctx.Done():
	case <-timer.C:
		g.markSlow(f)
	}
	return false
}

// Await returns the result. Only the flight's own timeout limits the wait.
func (f *Flight[T]) Await() T {
	<-f.done
	return f.Result
}

func (f *Flight[T]) finished() bool {
	select {
	case <-f.done:
		return true
	default:
		return false
	}
}

func (g *Group[T]) isSlow(f *Flight[T]) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.ContainsFunc(f.servers, func(server string) bool { return !g.slow[server].IsZero() })
}

func (g *Group[T]) markSlow(f *Flight[T]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if f.finished() {
		return
	}
	now := time.Now()
	maps.DeleteFunc(g.slow, func(_ string, at time.Time) bool { return now.Sub(at) >= slowExpiry })
	for _, server := range f.servers {
		g.slow[server] = now
	}
}
