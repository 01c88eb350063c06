package redissource

import (
	"context"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// tracker implements scaling.Tracker with CLIENT TRACKING, on one extra connection per server
// or cluster node. It reports no errors: an untracked query is polled, and its read reports them.
type tracker struct {
	reader *reader
	closed chan struct{}

	mu    sync.Mutex
	feeds map[*redis.Client]*feed
}

func newTracker(r *reader) (t *tracker, stop func()) {
	t = &tracker{reader: r, closed: make(chan struct{}), feeds: map[*redis.Client]*feed{}}
	return t, sync.OnceFunc(func() { close(t.closed) })
}

type subscription struct {
	key      string
	listener scaling.Listener
	query    int // index in the call of Track
}

// Track implements scaling.Tracker.
func (t *tracker) Track(ctx context.Context, queries []scaling.Query, listeners []scaling.Listener) []bool {
	tracked := make([]bool, len(queries))
	byFeed := map[*feed][]subscription{}
	for i, untyped := range queries {
		q, ok := untyped.(query)
		if !ok || q.measure == streamPending { // XREADGROUP sends no invalidation
			continue
		}
		for _, key := range q.watchKeys() {
			f := t.feedOf(ctx, q, key)
			if tracked[i] = f != nil && f.ready.Load(); !tracked[i] {
				break
			}
			byFeed[f] = append(byFeed[f], subscription{key, listeners[i], i})
		}
	}
	for f, subscriptions := range byFeed {
		accepted := f.subscribe(ctx, subscriptions)
		for j, s := range subscriptions {
			if j >= len(accepted) || !accepted[j] {
				tracked[s.query] = false
			}
		}
	}
	return tracked
}

// feedOf returns the feed of the node that serves a key, or nil if that node is unknown.
// A new feed connects in the background.
func (t *tracker) feedOf(ctx context.Context, q query, key string) *feed {
	c, release, err := t.reader.servers.Acquire(q.server)
	if err != nil {
		return nil
	}
	defer release()
	node := c.nodeOf(ctx, key)
	if node == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.feeds[node] == nil {
		f := newFeed(t.reader.timeout, t.closed)
		t.feeds[node] = f
		go t.run(context.WithoutCancel(ctx), node, f)
	}
	return t.feeds[node]
}

// run keeps an ended feed in the map for a while, which paces reconnects.
func (t *tracker) run(ctx context.Context, node *redis.Client, f *feed) {
	pause := f.run(ctx, node.Options())
	select {
	case <-time.After(pause):
	case <-t.closed:
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.feeds, node)
}

func (c *connection) nodeOf(ctx context.Context, key string) *redis.Client {
	switch client := c.conn.(type) {
	case *redis.Client:
		return client
	case *redis.ClusterClient:
		if c.nodes.found.Load() { // reads load the slot map, behind their circuit breaker
			node, _ := client.MasterForKey(ctx, key)
			return node
		}
	}
	return nil
}
