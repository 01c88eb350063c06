package externalscaler

import (
	"context"
	"crypto/sha256"
	"errors"
	"sync"
	"time"

	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Triggers adds what KEDA does not send to a policy, such as the credentials behind the
// trigger's authenticationRef. cluster.Triggers implements it.
type Triggers interface {
	// Resolve returns the policy to evaluate, with any error in its Invalid. version changes
	// whenever the result does, and is empty if the result cannot change.
	Resolve(ctx context.Context, ref scaling.Ref, metadata map[string]string, parsed *scaling.Policy) (resolved *scaling.Policy, version string)
	// ReadFailed reports that a source of the object could not be read.
	ReadFailed(ref scaling.Ref)
}

// WithTriggers makes the service use the triggers stored in a cluster, and returns it.
// Call it before serving.
func (s *Service) WithTriggers(triggers Triggers) *Service {
	s.triggers = triggers
	return s
}

// recheckInterval is how often a push stream checks for new credentials.
const recheckInterval = 10 * time.Second

// watchTrigger serves a push stream, and ends it cleanly when the trigger's credentials
// change. KEDA then opens a new one.
func (s *Service) watchTrigger(ctx context.Context, ref scaling.Ref, metadata map[string]string, parsed *scaling.Policy, send func() error) error {
	resolved, version := s.triggers.Resolve(ctx, ref, metadata, parsed)
	if version == "" {
		return s.watcher.Watch(ctx, ref, resolved, send)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for current := version; current == version; _, current = s.triggers.Resolve(ctx, ref, metadata, parsed) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(recheckInterval):
			}
		}
		cancel(errReplaced)
	}()
	err := s.watcher.Watch(ctx, ref, resolved, send)
	if errors.Is(context.Cause(ctx), errReplaced) {
		return nil
	}
	return err
}

// seenTriggers implements Triggers without a cluster: the first query seen under a
// metricName keeps that state key, and others get their own. An edited trigger looks like a
// second one, so triggers with behavior, which would lose their windows, are left as they are.
type seenTriggers struct {
	mu    sync.Mutex
	first *recent.Map[scaling.Key, [sha256.Size]byte]
}

func newSeenTriggers() *seenTriggers {
	const budget, overhead = 16 << 20, 256
	cost := func(k scaling.Key) int { return overhead + len(k.Namespace) + len(k.Name) + len(k.Record) }
	return &seenTriggers{first: recent.NewBounded[scaling.Key, [sha256.Size]byte](time.Hour, budget, cost)}
}

// Resolve implements Triggers.
func (s *seenTriggers) Resolve(_ context.Context, ref scaling.Ref, _ map[string]string, p *scaling.Policy) (resolved *scaling.Policy, version string) {
	if p.Stabilised() || p.Invalid != nil || len(p.Triggers) == 0 || p.Record != p.Metric {
		return p, ""
	}
	key, query := scaling.Key{Ref: ref, Record: p.Record}, sha256.Sum256([]byte(p.Triggers[0].Query.String()))
	s.mu.Lock()
	defer s.mu.Unlock()
	if first, ok := s.first.Get(key); ok && first != query {
		return policy.WithOwnState(p), ""
	}
	s.first.Put(key, query)
	return p, ""
}

// ReadFailed implements Triggers.
func (*seenTriggers) ReadFailed(scaling.Ref) {}
