package process

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/store/memstore"
	"github.com/dashpot-project/dashpot/pkg/store/redisstore"
)

// Records is where records are kept.
type Records struct {
	scaling.Store
	// Redis is nil for the memory store.
	Redis *redisstore.Store
}

// errUnanswered is what is wrong when Redis does not answer, whoever finds out: a
// connection that fails, or the store, which does not even try each time.
var errUnanswered = errors.New("no response from Redis")

// unanswered is errUnanswered in the words of one attempt.
type unanswered struct{ error }

func (u unanswered) Unwrap() []error { return []error{errUnanswered, u.error} }

// OpenRecords opens the store that a URL names, the memory store if it is empty. It does
// not connect.
func OpenRecords(url string, o redisstore.Options) (Records, error) {
	if url == "" {
		return Records{Store: memstore.New()}, nil
	}
	store, err := redisstore.Open(url, o)
	if err != nil {
		return Records{}, err
	}
	return Records{store, store}, nil
}

// Check says whether the store has ever answered. From then on the process goes on
// without it, from memory: if every replica became unready with Redis, nobody would
// hold the counts.
func (r Records) Check() Check {
	return Once(Check{Name: "store", Test: func(ctx context.Context) error {
		if r.Redis == nil {
			return nil
		}
		err := r.Redis.Ready(ctx)
		var answer redis.Error // such as that the password is wrong
		if err == nil || errors.As(err, &answer) {
			return err
		}
		return unanswered{err}
	}})
}

// Close closes the connections.
func (r Records) Close() error {
	if r.Redis == nil {
		return nil
	}
	return r.Redis.Close()
}

// flushTimeout leaves room for draining requests within a pod's default 30 s grace period.
const flushTimeout = 5 * time.Second

// Flush saves the evaluator's unsaved state at shutdown, even if ctx is already canceled.
// Call it before closing the store. A Redis outage is logged and does not fail the shutdown.
func Flush(ctx context.Context, evaluator *scaling.Evaluator, log *slog.Logger) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
	defer cancel()
	if err := evaluator.Close(ctx); err != nil {
		log.Warn("failed to save scaling state at shutdown; other pods continue from the last saved state", "error", err)
	}
}
