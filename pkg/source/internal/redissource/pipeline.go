package redissource

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// step is the next command of a query or, if there is none, its result. Queries use plain
// commands because read-only users and many proxies cannot run scripts.
type step struct {
	command []any
	next    func(reply *redis.Cmd) step
	// batch and nextBatch replace command and next for several commands.
	batch     [][]any
	nextBatch func(replies []*redis.Cmd) step
	// large is set if the replies to batch may exceed maxReply.
	large  bool
	result result
}

func (s step) pending() bool { return s.command != nil || s.batch != nil }

type result struct {
	number int64
	note   string
	err    error
	// running is set while a job runs, which keeps the trigger active below its threshold.
	running bool
	// changesIn, unless 0, is when number rises without a write because a job becomes due.
	changesIn time.Duration
	// unverified is set if number is a stream lag that counting may correct.
	unverified *groupInfo
}

func finish(number int64, err error) step { return step{result: result{number: number, err: err}} }

// fetch runs the queries together. Lists and streams take two round trips at most.
func fetch(ctx context.Context, conn redis.UniversalClient, queries []query) []result {
	steps := make([]step, len(queries))
	for i, q := range queries {
		steps[i] = q.measure.start(q)
	}
	for slices.ContainsFunc(steps, step.pending) {
		advance(ctx, conn, steps)
	}
	results := make([]result, len(steps))
	for i, s := range steps {
		results[i] = s.result
	}
	return results
}

// advance runs one step of every query. A large batch gets its own round trip, so that an
// oversized reply affects no other query. Queries on a shared key share that round trip.
func advance(ctx context.Context, conn redis.UniversalClient, steps []step) {
	var commands [][]any
	for _, s := range steps {
		if s.command != nil {
			commands = append(commands, s.command)
		} else if !s.large {
			commands = append(commands, s.batch...)
		}
	}
	replies := send(ctx, conn, commands)
	large := map[string][]int{}
	for i, s := range steps {
		switch {
		case s.large:
			id := fmt.Sprintf("%#v", s.batch)
			large[id] = append(large[id], i)
		case s.command != nil:
			steps[i], replies = s.next(replies[0]), replies[1:]
		case s.batch != nil:
			steps[i], replies = s.nextBatch(replies[:len(s.batch)]), replies[len(s.batch):]
		}
	}
	for _, indices := range large {
		replies := send(ctx, conn, steps[indices[0]].batch)
		for _, i := range indices {
			steps[i] = steps[i].nextBatch(replies)
		}
	}
}

// maxRetries covers pooled connections that the server has closed. With TLS, only using a
// connection shows that.
const maxRetries = 3

// send pipelines the commands.
func send(ctx context.Context, conn redis.UniversalClient, commands [][]any) []*redis.Cmd {
	replies := make([]*redis.Cmd, len(commands))
	var err error
	for range 1 + maxRetries {
		pipe := conn.Pipeline()
		for i, command := range commands {
			replies[i] = pipe.Do(ctx, command...)
			replies[i].SetFirstKeyPos(1) // for routing in a cluster
			if command[0] == "xinfo" {
				replies[i].SetFirstKeyPos(2)
			}
		}
		if _, err = pipe.Exec(ctx); !failure.IsDisconnect(err) {
			break
		}
	}
	for _, reply := range replies {
		if reply.Err() == nil && reply.Val() == nil { // never sent, as after a failed login
			reply.SetErr(cmp.Or(err, scaling.ErrNoData))
		}
	}
	return replies
}
