package redissource

import (
	"cmp"
	"context"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// step is the next command of a query or, if command is nil, its result. Queries use plain
// commands because read-only users and many proxies cannot run scripts.
type step struct {
	command []any
	next    func(reply *redis.Cmd) step
	result  result
}

type result struct {
	number int64
	note   string
	err    error
	// unverified is set if number is a stream lag that counting may correct.
	unverified *groupInfo
}

func finish(number int64, err error) step { return step{result: result{number: number, err: err}} }

// fetch runs the queries together, in two round trips at most.
func fetch(ctx context.Context, conn redis.UniversalClient, queries []query) []result {
	steps := make([]step, len(queries))
	for i, q := range queries {
		steps[i] = q.measure.start(q)
	}
	for slices.ContainsFunc(steps, func(s step) bool { return s.command != nil }) {
		for i, reply := range send(ctx, conn, steps) {
			if reply != nil {
				steps[i] = steps[i].next(reply)
			}
		}
	}
	results := make([]result, len(steps))
	for i, s := range steps {
		results[i] = s.result
	}
	return results
}

// maxRetries covers pooled connections that the server has closed. With TLS, only using a
// connection shows that.
const maxRetries = 3

// send pipelines the pending commands. Finished steps get a nil reply.
func send(ctx context.Context, conn redis.UniversalClient, steps []step) []*redis.Cmd {
	replies := make([]*redis.Cmd, len(steps))
	var err error
	for range 1 + maxRetries {
		pipe := conn.Pipeline()
		for i, s := range steps {
			if s.command == nil {
				continue
			}
			replies[i] = pipe.Do(ctx, s.command...)
			replies[i].SetFirstKeyPos(1) // for routing in a cluster
			if s.command[0] == "xinfo" {
				replies[i].SetFirstKeyPos(2)
			}
		}
		if _, err = pipe.Exec(ctx); !failure.IsDisconnect(err) {
			break
		}
	}
	for _, reply := range replies {
		if reply != nil && reply.Err() == nil && reply.Val() == nil { // never sent, as after a failed login
			reply.SetErr(cmp.Or(err, scaling.ErrNoData))
		}
	}
	return replies
}
