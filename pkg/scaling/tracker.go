package scaling

import (
	"context"
	"time"
)

// TrackingLease is how long a Tracker keeps a listener at least.
const TrackingLease = time.Minute

// Tracker reports writes to the data behind queries, so that they need less polling.
type Tracker interface {
	// Track subscribes listeners[i] to the next change of queries[i], and returns which
	// subscriptions are in effect. Reading afterwards leaves no gap for a write to be missed.
	// All queries have the same server. It must return when the context ends.
	Track(ctx context.Context, queries []Query, listeners []Listener) []bool
}

// Listener receives a Tracker's notifications. It must be comparable.
type Listener interface {
	// Changed reports that the value may have changed, or that the subscription was lost.
	// Further notifications need another call of Track. It must not block.
	Changed()
}
