package redisstore

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/internal/breaker"
)

const (
	// breakerLimit consecutive commands without a response open the circuit breaker.
	breakerLimit = 5
	breakerPause = 250 * time.Millisecond
)

// breakerHook is the circuit breaker of one server, so a failed Cluster node does not
// block the others.
type breakerHook struct{ circuit *breaker.Breaker }

func newBreakerHook() *breakerHook {
	return &breakerHook{breaker.New(breaker.Config{Threshold: breakerLimit, Pause: breakerPause, Pacing: breaker.FromLastFailure})}
}

// openError has no Unwrap method, because go-redis would retry after a network error.
type openError struct{ cause error }

func (e openError) Error() string { return fmt.Sprint("circuit breaker open: ", e.cause) }

// admitted marks the context of an admitted command. A new connection sends HELLO through
// the same hook, and a probe must not be blocked by its own handshake.
type admitted struct{}

// ProcessHook implements redis.Hook.
func (b *breakerHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		if ctx.Value(admitted{}) == b {
			return next(ctx, cmd)
		}
		if err := ctx.Err(); err != nil { // the time was spent on another server
			return err
		}
		probe, err := b.circuit.Allow(time.Now())
		if err != nil {
			return openError{err}
		}
		err = next(context.WithValue(ctx, admitted{}, b), cmd)
		settle(ctx, err)
		switch {
		case err == nil, isReply(err):
			b.circuit.Success()
		case ctx.Err() != nil && !errors.Is(context.Cause(ctx), errSlow): // the caller gave up
			b.circuit.Cancel(probe)
		default:
			b.circuit.Failure(time.Now(), probe, err)
		}
		return err
	}
}

// isReply reports whether Redis itself sent the error.
func isReply(err error) bool {
	var reply redis.Error
	return errors.As(err, &reply)
}

// settle waits for a context whose deadline made a read or write fail to end: the
// socket has a timer of its own for that deadline, which may fire some microseconds
// sooner. After that the context tells whose deadline it was.
func settle(ctx context.Context, err error) {
	if deadline, ok := ctx.Deadline(); ok && isTimeout(err) && time.Until(deadline) < time.Millisecond {
		<-ctx.Done()
	}
}

func isTimeout(err error) bool {
	var netErr net.Error
	return errors.As(err, &netErr) && netErr.Timeout()
}

// ProcessPipelineHook implements redis.Hook. Pipelines only follow an admitted command.
func (b *breakerHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// DialHook implements redis.Hook.
func (b *breakerHook) DialHook(next redis.DialHook) redis.DialHook { return next }
