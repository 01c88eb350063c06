package source

import (
	"context"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Track implements scaling.Tracker. Only Redis queries can be tracked.
func (t *Table) Track(ctx context.Context, queries []scaling.Query, listeners []scaling.Listener) []bool {
	return t.registry.Tracker.Track(ctx, queries, listeners)
}
