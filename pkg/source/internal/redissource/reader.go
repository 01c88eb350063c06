package redissource

import (
	"cmp"
	"context"
	"errors"
	"slices"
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
const neverSeen = "this Dashpot pod has never seen the key; if the queue is not empty, check its name and databaseIndex"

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
	conn    redis.UniversalClient
	breaker *breaker.Breaker
	nodes   clusterNodes
	existed *recent.Map[query, struct{}] // queries whose key has been seen
}

func newReader(timeout, idle time.Duration, dialer egress.Dialer) *reader {
	return &reader{timeout: timeout, servers: connpool.New(idle,
		func(server unique.Handle[endpoint]) (*connection, error) {
			return &connection{conn: server.Value().connect(timeout, dialer), breaker: newBreaker(), existed: recent.New[query, struct{}](existedFor)}, nil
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
		if cluster, ok := client.conn.(*redis.ClusterClient); ok {
			done <- client.nodes.fetch(ctx, cluster, queries)
			return
		}
		done <- fetchGuarded(ctx, client.breaker, client.conn, queries)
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
			outcomes[i].Err = a.err
		case a.number != absent:
			outcomes[i].Value = float64(a.number)
			c.existed.Put(queries[i], struct{}{})
		default:
			if _, existed := c.existed.Get(queries[i]); !existed {
				outcomes[i].Note = neverSeen
			}
		}
	}
	return outcomes
}

type result struct {
	number int64
	err    error
}

// ask runs all scripts in one round trip, and in another those that the server did not know
// yet, or that the user may only send whole: KEDA's scaler needs EVAL and no EVALSHA.
func fetch(ctx context.Context, conn redis.UniversalClient, queries []query) []result {
	results := run(ctx, conn, queries, (*redis.Script).EvalSha)
	var unknown []query
	var at []int
	for i, a := range results {
		if redis.HasErrorPrefix(a.err, "NOSCRIPT") || redis.HasErrorPrefix(a.err, "NOPERM") {
			unknown, at = append(unknown, queries[i]), append(at, i)
		}
	}
	if len(unknown) > 0 {
		for i, a := range run(ctx, conn, unknown, (*redis.Script).Eval) {
			results[at[i]] = a
		}
	}
	return results
}

type runScript func(*redis.Script, context.Context, redis.Scripter, []string, ...any) *redis.Cmd

func run(ctx context.Context, conn redis.UniversalClient, queries []query, script runScript) []result {
	pipe := conn.Pipeline()
	replies := make([]*redis.Cmd, len(queries))
	for i, q := range queries {
		replies[i] = script(q.number.script, ctx, pipe, []string{q.key}, q.group)
	}
	_, execErr := pipe.Exec(ctx)
	results := make([]result, len(queries))
	for i, reply := range replies {
		if reply.Err() == nil && reply.Val() == nil { // it never left: no login, for one
			results[i].err = cmp.Or(execErr, scaling.ErrNoData)
			continue
		}
		results[i].number, results[i].err = reply.Int64()
	}
	return results
}

func newBreaker() *breaker.Breaker {
	return breaker.New(breaker.Config{Threshold: breakAfter, Pause: time.Second, Pacing: breaker.FromProbeEnd})
}
