package cluster

import (
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/triggerauth"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

type (
	// Triggers resolves the authenticationRef of KEDA triggers, and keeps the state of
	// triggers with the same metricName apart. It is safe for concurrent use.
	Triggers = triggerauth.Resolver
	// TriggersOptions configure Triggers.
	TriggersOptions = triggerauth.Options
)

// NewTriggers returns a resolver for the ScaledObjects and ScaledJobs that an observer caches.
func NewTriggers(c Clients, observer *Observer, parser policy.Parser, options TriggersOptions) *Triggers {
	objects := triggerauth.Objects{Triggers: observer.storedTriggers, Changed: &observer.changed}
	return triggerauth.New(c.Kubernetes, c.Dynamic, objects, parser, options)
}

// storedTriggers prefers a ScaledObject to a ScaledJob of the same name, as Observe does:
// KEDA's requests carry no kind.
func (o *Observer) storedTriggers(ref scaling.Ref) ([]triggerauth.Trigger, bool) {
	if so, ok := informer.Get[scaledObject](o.scaledObjects, ref.Namespace, ref.Name); ok {
		return so.stored, true
	}
	if job, ok := informer.Get[scaledJob](o.scaledJobs, ref.Namespace, ref.Name); ok {
		return job.stored, true
	}
	return nil, false
}
