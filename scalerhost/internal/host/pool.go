package host

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

// maxCalls bounds the goroutines and connections of a trigger whose calls never return.
const maxCalls = 4

var errHung = errors.New("the server did not respond; check the server and the chart value scalerHost.networkPolicy.egress")

// pool keeps one scaler per trigger. No lock is held while a scaler runs.
type pool struct {
	build         BuildFunc
	log           *slog.Logger
	timeout, idle time.Duration
	limit         int

	flights singleflight.Group
	mu      sync.Mutex
	entries map[string]*entry
}

// entry exists while a trigger has an idle connection or a running call.
type entry struct {
	idle *connection
	used time.Time
	// calls includes those that have timed out but not returned.
	calls int
}

// read joins the trigger's read in flight, or starts one. The read outlives its caller, so a
// scaler that is slow to connect is ready for the next request.
func (p *pool) read(ctx context.Context, t Trigger) (Sample, error) {
	flight := p.flights.DoChan(t.key(), func() (any, error) { return p.call(context.WithoutCancel(ctx), t) })
	select {
	case result := <-flight:
		if sample, ok := result.Val.(Sample); ok {
			return sample, result.Err
		}
		return Sample{}, result.Err
	case <-ctx.Done():
		return Sample{}, ctx.Err()
	}
}

// call abandons a scaler that exceeds the timeout.
func (p *pool) call(ctx context.Context, t Trigger) (Sample, error) {
	key := t.key()
	c, err := p.acquire(key)
	if err != nil {
		return Sample{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	var sample Sample
	done := make(chan struct{})
	go func() {
		c, sample, err = p.attempt(ctx, t, c)
		replaced := p.release(key, c)
		close(done)
		p.disconnect(ctx, replaced)
	}()
	select {
	case <-done:
		return sample, err
	case <-ctx.Done():
		return Sample{}, errHung
	}
}

// acquire takes the trigger's idle connection, which may be nil.
func (p *pool) acquire(key string) (*connection, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.entries[key]
	switch {
	case e == nil && len(p.entries) >= p.limit:
		return nil, fmt.Errorf("the scaler host already runs %d scalers; raise the chart value scalerHost.maxScalers (--max-scalers)", p.limit)
	case e == nil:
		e = &entry{}
		p.entries[key] = e
	case e.calls >= maxCalls:
		return nil, errHung
	}
	c := e.idle
	e.idle = nil
	e.calls++
	return c, nil
}

// release ends a call. It returns c if another connection has taken its place.
func (p *pool) release(key string, c *connection) *connection {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.entries[key]
	e.calls--
	if e.idle != nil {
		return c
	}
	e.idle, e.used = c, time.Now()
	if c == nil && e.calls == 0 {
		delete(p.entries, key)
	}
	return nil
}

// closeIdle closes unused connections until the context ends.
func (p *pool) closeIdle(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(p.idle / 4):
		}
		p.mu.Lock()
		for key, e := range p.entries {
			if time.Since(e.used) < p.idle {
				continue
			}
			go p.disconnect(ctx, e.idle)
			if e.idle = nil; e.calls == 0 {
				delete(p.entries, key)
			}
		}
		p.mu.Unlock()
	}
}
