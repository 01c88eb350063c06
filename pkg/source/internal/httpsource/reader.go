// Package httpsource is the HTTP client of the prometheus and metrics-api triggers:
// authentication, limits and shared requests.
package httpsource

import (
	"context"
	"io"
	"time"
	"unique"

	"golang.org/x/sync/singleflight"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/pkg/source/internal/driver"
	"github.com/dashpot-project/dashpot/pkg/source/internal/failure"
)

// Query is a metric value at an HTTP server. Queries with the same Server share one request
// and its outcome.
type Query interface {
	scaling.Query
	// ReadTimeout bounds Fetch.
	ReadTimeout() time.Duration
	Fetch(context.Context, *Client) scaling.Outcome
}

// Request is a GET request. The handles keep credentials out of formatted output.
type Request struct {
	Server unique.Handle[Server]
	// Path includes the query string.
	Path    unique.Handle[string]
	Timeout time.Duration
	// Filter may be nil.
	Filter Filter
}

// Filter streams a large body and keeps only the part that is needed.
type Filter interface {
	Reduce(body io.Reader) ([]byte, error)
}

// Budget is the time that a request may take, including the wait for a connection.
func (r Request) Budget() time.Duration { return maxQueueTime + r.Timeout }

// Register adds a trigger type whose queries the client reads.
func Register[Q Query](r *driver.Registry, c *Client, t driver.Type) {
	driver.Register(r, func(ctx context.Context, queries []Q) ([]scaling.Outcome, error) {
		if ctx.Err() != nil {
			return nil, failure.NoResponse(context.Cause(ctx))
		}
		results := make([]<-chan singleflight.Result, len(queries))
		for i, q := range queries {
			// Other callers may join the request, so it outlives this one.
			results[i] = c.flights.DoChan(q.Server(), func() (any, error) {
				ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), q.ReadTimeout())
				defer cancel()
				return q.Fetch(ctx, c), nil
			})
		}
		outcomes := make([]scaling.Outcome, len(queries))
		for i, result := range results {
			outcomes[i] = await(ctx, result)
		}
		return outcomes, nil
	}, t)
	r.OnClose(c.Close)
}

// await prefers a finished result to an expired context.
func await(ctx context.Context, results <-chan singleflight.Result) scaling.Outcome {
	var result singleflight.Result
	select {
	case result = <-results:
	case <-ctx.Done():
		if len(results) == 0 {
			return scaling.Outcome{Err: failure.NoResponse(context.Cause(ctx))}
		}
		result = <-results
	}
	if outcome, ok := result.Val.(scaling.Outcome); ok && result.Err == nil {
		return outcome
	}
	return scaling.Outcome{Err: result.Err}
}
