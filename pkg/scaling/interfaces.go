package scaling

import (
	"context"
	"errors"
	"time"

	"github.com/dashpot-project/dashpot/pkg/scaling/internal/fetch"
)

// Source reads metric values.
type Source interface {
	// Read returns one outcome per query, in order. All queries have the same server.
	// It must return when the context ends.
	Read(ctx context.Context, queries []Query) []Outcome
}

// ReadAll reads the queries of all servers concurrently, one batch per server, and returns
// the outcomes in order.
func ReadAll(ctx context.Context, source Source, queries []Query) []Outcome {
	return fetch.ReadAll(ctx, source, queries)
}

// Store holds the scaling state that all Dashpot pods share, and provides their clock.
type Store interface {
	// Load returns the record of a key and the store's time. A missing record is not an
	// error. Neither the store nor the caller may modify a record or its slices.
	Load(ctx context.Context, key Key) (*Loaded, error)
	// Swap replaces the record of a key if it still has this version, and reports whether
	// it did. The new record expires after ttl.
	Swap(ctx context.Context, key Key, version Version, next Record, ttl time.Duration) (bool, error)
}

// Version identifies one stored record, and is empty if there is none. It is a random
// token, because a counter can repeat after a failover.
type Version string

// Loaded is the result of Store.Load.
type Loaded struct {
	// Record is nil if it is missing or cannot be decoded.
	Record  *Record
	Version Version
	// Now is the store's clock.
	Now time.Time
}

// Observer reports the state of workloads in the cluster.
type Observer interface {
	// Observe describes the object's scale target and the HPA that uses the metric. For
	// an unknown object it waits briefly, then returns ErrUnobserved, never zero replicas.
	Observe(ctx context.Context, ref Ref, metric string) (Observation, error)
}

// Metric is a StabilizedMetric with its parsed policy.
type Metric struct {
	// Ref has KindStabilizedMetric. Its name is the metric name.
	Ref Ref
	// UID and Generation identify the object from which Policy was parsed.
	UID        string
	Generation int64
	Labels     map[string]string
	Policy     *Policy
	// Replaced is closed when Policy is replaced or the object is deleted.
	Replaced <-chan struct{}
}

// Request returns a request for the metric's decision.
func (m Metric) Request() Request { return Request{Ref: m.Ref, Policy: m.Policy, UID: m.UID} }

// ErrNoSuchMetric is wrapped by errors about a StabilizedMetric that does not exist.
var ErrNoSuchMetric = errors.New("no such StabilizedMetric")
