package fetch

import (
	"context"
	"fmt"
	"sync"

	"github.com/dashpot-project/dashpot/pkg/decision"
)

// Source reads the queries of one server.
type Source interface {
	Read(ctx context.Context, queries []decision.Query) []decision.Outcome
}

// ReadAll reads all servers concurrently and returns one outcome per query, in order.
func ReadAll(ctx context.Context, source Source, queries []decision.Query) []decision.Outcome {
	outcomes := make([]decision.Outcome, len(queries))
	var wg sync.WaitGroup
	for _, indices := range byServer(queries) {
		wg.Go(func() {
			batch := make([]decision.Query, len(indices))
			for j, i := range indices {
				batch[j] = queries[i]
			}
			results := source.Read(ctx, batch)
			for j, i := range indices {
				if j < len(results) {
					outcomes[i] = results[j]
				} else {
					outcomes[i].Err = fmt.Errorf("%s: %w", queries[i], decision.ErrNoData)
				}
			}
		})
	}
	wg.Wait()
	return outcomes
}

// byServer groups the indices of queries by server.
func byServer(queries []decision.Query) map[string][]int {
	groups := map[string][]int{}
	for i, q := range queries {
		groups[q.Server()] = append(groups[q.Server()], i)
	}
	return groups
}
