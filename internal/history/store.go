package history

import (
	"context"
	"time"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Store holds encoded history. Pods write without locking: a race can only repeat an entry, or
// leave a head outdated until its next write.
type Store interface {
	// prune forgets the objects last written before a time, and counts the rest.
	prune(ctx context.Context, before time.Time) (int, error)
	// objects lists the objects that have history.
	objects(ctx context.Context) ([]decision.Ref, error)
	// heads returns the heads of each object by field.
	heads(ctx context.Context, objects []decision.Ref) ([]map[string]string, error)
	// entries returns the contents of all rings of an object.
	entries(ctx context.Context, object decision.Ref) ([]string, error)
	write(ctx context.Context, updates []update, now time.Time, ttl time.Duration) error
}

// ring is a list of entries that drops its oldest when it is full.
type ring int

// The rings. Their numbers are part of the Redis keys.
const (
	samples        ring = iota // one entry per interval, for the whole retention
	replicaChanges             // the entries before and after each change of the replica count
	causeChanges               // changes of the decision or its cause
	valueChanges               // changes of only a metric value
	ringCount
)

// update is a write to one object.
type update struct {
	object decision.Ref
	// heads are set by field. An empty one is deleted.
	heads map[string]string
	push  [ringCount][]string
	// keep is the capacity to trim each ring to, or 0 to leave it alone.
	keep [ringCount]int
}
