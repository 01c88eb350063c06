package redisstore

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

const bulkTimeout = 2 * time.Second

// Pipeline sends commands for data other than scaling state. It has its own connections, so
// it cannot delay Load and Swap or open their circuit breaker. The commands must be safe to
// repeat. The error is that of the first failed command, without the server's free text.
func (s *Store) Pipeline(ctx context.Context, queue func(redis.Pipeliner)) error {
	send := func() error {
		p := s.bulk.Pipeline()
		queue(p)
		_, err := p.Exec(ctx)
		return err
	}
	err := send()
	if isClosed(err) {
		err = send()
	}
	switch {
	case err == nil || ctx.Err() != nil:
		return err
	case isReply(err):
		return classifiedError{describeReply(err), err}
	}
	return classifiedError{s.describeNetwork(err), err}
}
