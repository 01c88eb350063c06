package redisstore

import (
	"context"
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"
)

// server is a Redis that answers as it is told, and counts what reaches it.
type server struct {
	answer error
	asked  int
}

func (s *server) process(context.Context, redis.Cmder) error {
	s.asked++
	return s.answer
}

func TestBreaker(t *testing.T) {
	lost := errors.New("connection lost")
	synctest.Test(t, func(t *testing.T) {
		redisServer := &server{}
		ask := newBreakerHook().ProcessHook(redisServer.process)
		for _, step := range []struct {
			name   string
			after  time.Duration
			answer error
			calls  int
			asked  int // how many of the calls reach the server
		}{
			{"all is well", 0, nil, 10, 10},
			{"four failures", 0, lost, 4, 4},
			{"an answer starts the count anew", 0, nil, 1, 1},
			{"four failures again", 0, lost, 4, 4},
			{"an error that the server sends is an answer", 0, redis.ErrNoScript, 10, 10},
			{"the fifth failure opens it", 0, lost, 100, 5},
			{"just before the pause has passed", breakerPause - 1, nil, 100, 0},
			{"one probe, which fails", 1, lost, 100, 1},
			{"again", breakerPause, lost, 100, 1},
			{"a probe that is answered closes it", breakerPause, nil, 100, 100},
		} {
			time.Sleep(step.after)
			redisServer.answer, redisServer.asked = step.answer, 0
			for range step.calls {
				if err := ask(t.Context(), nil); err == nil && step.answer != nil {
					t.Errorf("%s: no error", step.name)
				}
			}
			if redisServer.asked != step.asked {
				t.Errorf("%s: %d of %d calls reached the server, want %d", step.name, redisServer.asked, step.calls, step.asked)
			}
		}
	})
}

func TestExpiredCommandIsNotSent(t *testing.T) {
	ctx, cancel := context.WithTimeoutCause(t.Context(), 0, errSlow)
	defer cancel()
	s := &server{}
	if err := newBreakerHook().ProcessHook(s.process)(ctx, nil); !errors.Is(err, context.DeadlineExceeded) || s.asked > 0 {
		t.Errorf("error %v after %d commands; want DeadlineExceeded and none", err, s.asked)
	}
}

func TestProbeMayConnect(t *testing.T) {
	b, s := newBreakerHook(), &server{}
	for range breakerLimit {
		b.circuit.Failure(time.Now().Add(-breakerPause), false, errSlow)
	}
	hello := b.ProcessHook(s.process)
	if err := b.ProcessHook(hello)(t.Context(), nil); err != nil || s.asked != 1 || b.circuit.Err(time.Now()) != nil {
		t.Errorf("error %v after %d handshakes; want one that closes the breaker", err, s.asked)
	}
}

// The socket's timer fires just before the context's.
func TestCallersDeadlineDoesNotOpenBreaker(t *testing.T) {
	for cause, want := range map[error]bool{context.DeadlineExceeded: false, errSlow: true} {
		synctest.Test(t, func(t *testing.T) {
			b := newBreakerHook()
			for range breakerLimit {
				ctx, cancel := context.WithTimeoutCause(t.Context(), 100*time.Microsecond, cause)
				_ = b.ProcessHook((&server{answer: os.ErrDeadlineExceeded}).process)(ctx, nil)
				cancel()
			}
			if err := b.circuit.Err(time.Now()); (err != nil) != want {
				t.Errorf("cause %q: breaker reports %v; want open: %v", cause, err, want)
			}
		})
	}
}
