// Package driver defines what a source implements, and the metadata keys that sources share.
package driver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Type is a trigger type.
type Type struct {
	Name string
	Keys []metadata.Key
	// Parse returns the trigger and its default metric name.
	Parse func(*metadata.Map) (scaling.Trigger, string)
	// Interval is the default time between reads.
	Interval time.Duration
}

// ReadFunc runs one or more queries that have the same Server, and returns by the end of the
// context. The returned error applies to all queries. The Registry adds the query's name to
// each error.
type ReadFunc[Q scaling.Query] func(ctx context.Context, queries []Q) ([]scaling.Outcome, error)

// Registry routes metadata and queries to their source. It implements source.Table.
type Registry struct {
	// Tracker is set by the source that can report writes.
	Tracker scaling.Tracker

	types   []Type
	readers []ReadFunc[scaling.Query]
	closers []func()
}

var (
	errForeign   = errors.New("the queries were not parsed by this table, or belong to different servers")
	errSuspended = errors.New("result discarded: process was suspended past the deadline")
)

// Register adds trigger types whose queries have the Go type Q.
func Register[Q scaling.Query](r *Registry, read ReadFunc[Q], types ...Type) {
	r.types = append(r.types, types...)
	r.readers = append(r.readers, func(ctx context.Context, queries []scaling.Query) ([]scaling.Outcome, error) {
		typed := make([]Q, len(queries))
		for i, q := range queries {
			var ok bool
			if typed[i], ok = q.(Q); !ok {
				return nil, errForeign
			}
		}
		return read(ctx, typed)
	})
}

// OnClose adds a function for Close to call.
func (r *Registry) OnClose(f func()) { r.closers = append(r.closers, f) }

// Close closes the connections of all sources.
func (r *Registry) Close() {
	for _, f := range r.closers {
		f()
	}
}

// Types lists the trigger types in registration order.
func (r *Registry) Types() []string {
	names := make([]string, len(r.types))
	for i, t := range r.types {
		names[i] = t.Name
	}
	return names
}

// Keys returns nil for an unknown trigger type.
func (r *Registry) Keys(name string) []metadata.Key {
	for _, t := range r.types {
		if t.Name == name {
			return t.Keys
		}
	}
	return nil
}

// Parse returns a trigger with its default metric name and interval.
func (r *Registry) Parse(name string, m *metadata.Map) (scaling.Trigger, string, time.Duration) {
	for _, t := range r.types {
		if t.Name == name {
			trigger, metric := t.Parse(m)
			trigger.Type = name
			return trigger, metric, t.Interval
		}
	}
	m.Conflict("%s: not a trigger type", name)
	return scaling.Trigger{Type: name}, name, 0
}

// Read returns one outcome per query.
func (r *Registry) Read(ctx context.Context, queries []scaling.Query) []scaling.Outcome {
	if len(queries) == 0 {
		return nil
	}
	outcomes, err := r.dispatch(ctx, queries)
	// Readers return by the deadline. A much later result waited in a suspended process, and
	// its age is unknown.
	if deadline, ok := ctx.Deadline(); ok && time.Since(deadline) > time.Second {
		err = errSuspended
	}
	if err != nil {
		outcomes = slices.Repeat([]scaling.Outcome{{Err: err}}, len(queries))
	}
	for i, o := range outcomes {
		if o.Err != nil {
			outcomes[i].Err = fmt.Errorf("%s: %w", queries[i], o.Err) //nolint:gosec // there is one outcome per query
		}
	}
	return outcomes
}

func (r *Registry) dispatch(ctx context.Context, queries []scaling.Query) ([]scaling.Outcome, error) {
	for _, read := range r.readers {
		if outcomes, err := read(ctx, queries); !errors.Is(err, errForeign) {
			return outcomes, err
		}
	}
	return nil, errForeign
}
