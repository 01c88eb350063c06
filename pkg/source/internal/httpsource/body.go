package httpsource

import (
	"bytes"
	"context"
	"io"

	"golang.org/x/sync/semaphore"
)

// smallBody is the size up to which a response needs no permit.
const smallBody = 64 << 10

// tier limits how many responses in memory may exceed a size. Separate tiers keep large
// responses from delaying smaller ones.
type tier struct {
	size  int64
	slots *semaphore.Weighted
}

func newTiers(parsing int64) []tier {
	return []tier{
		{smallBody, semaphore.NewWeighted(4 * parsing)},
		{1 << 20, semaphore.NewWeighted(parsing)},
		{8 << 20, semaphore.NewWeighted(1)},
	}
}

// permits are the semaphores that one request holds.
type permits []*semaphore.Weighted

func (p *permits) acquire(ctx context.Context, s *semaphore.Weighted) error {
	err := s.Acquire(ctx, 1)
	if err == nil {
		*p = append(*p, s)
	}
	return err
}

func (p *permits) release() {
	for _, s := range *p {
		s.Release(1)
	}
}

// readBody acquires a permit for each tier that the body reaches.
func (c *Client) readBody(ctx context.Context, from io.Reader, filter Filter, held *permits) ([]byte, error) {
	for _, t := range c.tiers {
		body, err := io.ReadAll(io.LimitReader(from, t.size))
		if err != nil || int64(len(body)) < t.size {
			return body, err
		}
		if err := held.acquire(ctx, t.slots); err != nil {
			return nil, err
		}
		if from = io.MultiReader(bytes.NewReader(body), from); filter != nil {
			return filter.Reduce(from)
		}
	}
	return io.ReadAll(from)
}
