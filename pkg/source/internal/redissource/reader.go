package redissource

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/breaker"
	"github.com/dashpot-project/dashpot/pkg/egress"
	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/connpool"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// neverSeen tells a queue whose name is misspelled from one that is empty: both have
// length 0.
const neverSeen = "the key does not exist, which is normal for an empty queue; if it should have jobs, check its name and databaseIndex"

// existedFor is how long a key that was seen is remembered after the last read of it. Lists
// come and go by the thousand, and KEDA polls every 30 s.
const existedFor = 5 * time.Minute

// breakAfter is the number of consecutive failures that opens the circuit breaker.
const breakAfter = 3

// reader keeps one client per server.
type reader struct {
	timeout time.Duration
	servers *connpool.Pool[unique.Handle[endpoint], *connection]
}

type connection struct {
	conn        redis.UniversalClient
	breaker     *breaker.Breaker
	nodes       clusterNodes
	existed     *recent.Map[query, struct{}] // queries whose key has been seen
	countPaused *recent.Map[query, time.Time]
}

func newReader(timeout, idle time.Duration, dialer egress.Dialer) *reader {
	return &reader{timeout: timeout, servers: connpool.New(idle,
		func(server unique.Handle[endpoint]) (*connection, error) {
			return &connection{
				conn: server.Value().connect(timeout, dialer), breaker: newBreaker(),
				existed: recent.New[query, struct{}](existedFor), countPaused: recent.New[query, time.Time](countPause),
			}, nil
		},
		func(c *connection) { _ = c.conn.Close() }, // there is nothing that could be lost
	)}
}

// read runs the queries of one server.
func (p *reader) read(ctx context.Context, queries []query) ([]scaling.Outcome, error) {
	if ctx.Err() != nil {
		return nil, failure.NoResponse(context.Cause(ctx))
	}
	client, release, err := p.servers.Acquire(queries[0].server)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	done := make(chan []result, 1)
	// go-redis honors deadlines but not every cancellation, so the caller waits separately.
	go func() {
		defer cancel()
		defer release()
		var results []result
		if cluster, ok := client.conn.(*redis.ClusterClient); ok {
			results = client.nodes.fetch(ctx, cluster, queries)
		} else {
			results = fetchGuarded(ctx, client.breaker, client.conn, queries)
		}
		client.verifyLags(ctx, queries, results)
		done <- results
	}()
	select {
	case results := <-done:
		return client.outcomes(queries, results), nil
	case <-ctx.Done():
	}
	select {
	case results := <-done: // the context ended because the answer is there
		return client.outcomes(queries, results), nil
	default:
		return nil, failure.NoResponse(context.Cause(ctx))
	}
}

// fetchGuarded reads from one server or cluster node unless its circuit breaker is open.
func fetchGuarded(ctx context.Context, b *breaker.Breaker, conn redis.UniversalClient, queries []query) []result {
	probe, err := b.Allow(time.Now())
	if err != nil {
		return slices.Repeat([]result{{err: err}}, len(queries))
	}
	results := fetch(ctx, conn, queries)
	for i, a := range results {
		if a.err != nil {
			results[i].err = queries[0].server.Value().classify(a.err)
		}
	}
	report(ctx, b, probe, results)
	return results
}

// report records an attempt in the circuit breaker.
func report(ctx context.Context, b *breaker.Breaker, probe bool, results []result) {
	for _, a := range results {
		if !unreachable(a.err) {
			continue
		}
		if errors.Is(context.Cause(ctx), context.Canceled) {
			b.Cancel(probe)
		} else {
			b.Failure(time.Now(), probe, a.err)
		}
		return
	}
	b.Success()
}

// unreachable tells a failing connection from a server that answers with an error.
func unreachable(err error) bool {
	var reply redis.Error
	return err != nil && !errors.As(err, &reply)
}

func (c *connection) outcomes(queries []query, results []result) []scaling.Outcome {
	outcomes := make([]scaling.Outcome, len(queries))
	for i, a := range results {
		switch {
		case a.err != nil:
			outcomes[i].Err = queries[i].explainLogin(a.err)
		case a.number != absent:
			outcomes[i] = scaling.Outcome{Value: float64(a.number), Note: a.note}
			if a.running {
				outcomes[i].Activity = scaling.ActivityOf(true)
			}
			c.existed.Put(queries[i], struct{}{})
		default:
			outcomes[i].Note = a.note
			if _, existed := c.existed.Get(queries[i]); !existed {
				outcomes[i].Note = strings.TrimPrefix(a.note+"; "+neverSeen, "; ")
			}
		}
		outcomes[i].ChangesIn = a.changesIn
	}
	return outcomes
}

func newBreaker() *breaker.Breaker {
	return breaker.New(breaker.Config{Threshold: breakAfter, Pause: time.Second, Pacing: breaker.FromProbeEnd})
}
