package redissource

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/breaker"
)

// clusterNodes has a circuit breaker per node, so that a hanging node delays no other.
type clusterNodes struct {
	mu       sync.Mutex
	breakers map[string]*breaker.Breaker
	// found: it is known which node has what. The client keeps that up to date.
	found atomic.Bool
}

// find loads the slot map once. Its error applies to all queries.
func (n *clusterNodes) find(ctx context.Context, cluster *redis.ClusterClient, q query) error {
	if n.found.Load() {
		return nil
	}
	b := n.breaker("")
	probe, err := b.Allow(time.Now())
	if err != nil {
		return err
	}
	if _, err = cluster.MasterForKey(ctx, q.key); err != nil {
		err = q.server.Value().classify(err)
	}
	report(ctx, b, probe, []result{{err: err}})
	n.found.Store(err == nil)
	return err
}

// fetch reads all nodes concurrently. It stops shortly before the deadline, so that results
// from healthy nodes are still returned if one hangs.
func (n *clusterNodes) fetch(ctx context.Context, cluster *redis.ClusterClient, queries []query) []result {
	if end, ok := ctx.Deadline(); ok {
		earlier, cancel := context.WithTimeout(ctx, time.Until(end)*5/6)
		defer cancel()
		ctx = earlier
	}
	if err := n.find(ctx, cluster, queries[0]); err != nil {
		return slices.Repeat([]result{{err: err}}, len(queries))
	}
	byNode := map[string][]int{}
	for i, q := range queries {
		node := "" // where no node has the key
		if owner, err := cluster.MasterForKey(ctx, q.key); err == nil {
			node = owner.Options().Addr
		}
		byNode[node] = append(byNode[node], i)
	}
	results := make([]result, len(queries))
	var group sync.WaitGroup
	for node, indices := range byNode {
		group.Go(func() {
			part := make([]query, len(indices))
			for j, i := range indices {
				part[j] = queries[i]
			}
			for j, a := range fetchGuarded(ctx, n.breaker(node), cluster, part) {
				results[indices[j]] = a
			}
		})
	}
	group.Wait()
	return results
}

func (n *clusterNodes) breaker(node string) *breaker.Breaker {
	n.mu.Lock()
	defer n.mu.Unlock()
	b, ok := n.breakers[node]
	if !ok {
		if n.breakers == nil {
			n.breakers = map[string]*breaker.Breaker{}
		}
		b = newBreaker()
		n.breakers[node] = b
	}
	return b
}
