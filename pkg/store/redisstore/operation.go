package redisstore

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// errSlow marks a timeout of the store, as opposed to the caller's deadline.
var errSlow = errors.New("timed out waiting for Redis")

// operationTimeout is how long a caller waits in total. A new connection adds up to seven
// round trips: TCP, two for TLS, HELLO, AUTH, SELECT and sending the script. A slower dial
// continues in the background until ConnectTimeout, and a later operation uses it.
func (s *Store) operationTimeout() time.Duration {
	return s.timeout + min(7*s.timeout, time.Second)
}

// do runs an operation once and classifies its error.
func (s *Store) do(ctx context.Context, timeout time.Duration, operation func(context.Context) error) error {
	return s.explain(ctx, within(ctx, timeout, operation))
}

// doIdempotent is like do, but retries once if the server or a load balancer has closed the
// connection.
func (s *Store) doIdempotent(ctx context.Context, timeout time.Duration, operation func(context.Context) error) error {
	return s.do(ctx, timeout, func(ctx context.Context) error {
		err := operation(ctx)
		if isClosed(err) {
			err = operation(ctx)
		}
		return err
	})
}

// within runs an operation with a timeout.
func within(ctx context.Context, timeout time.Duration, operation func(context.Context) error) error {
	limited, cancel := context.WithTimeoutCause(ctx, timeout, errSlow)
	defer cancel()
	err := limited.Err()
	if err == nil {
		err = operation(limited)
	}
	if err != nil && (errors.Is(context.Cause(limited), errSlow) || ctx.Err() == nil && isTimeout(err)) {
		return fmt.Errorf("%w: %w", errSlow, err)
	}
	return err
}
