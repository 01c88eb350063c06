// Package triggerauth matches KEDA's requests to the triggers stored in the cluster and
// resolves their authenticationRef, which KEDA does not pass to external scalers.
//
// Credentials are only combined with metadata read from the cluster, including the values
// of FromEnv keys. A gRPC client can select a stored trigger but cannot redirect it.
package triggerauth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/singleflight"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/metadata"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/recent"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Options configure a Resolver.
type Options struct {
	// KEDANamespace holds the Secrets and ConfigMaps of ClusterTriggerAuthentications;
	// "keda" if empty.
	KEDANamespace string
}

// Objects is the cache of ScaledObjects and ScaledJobs.
type Objects struct {
	// Triggers returns the result of TriggersOf, and whether the object is cached.
	Triggers func(scaling.Ref) ([]Trigger, bool)
	Changed  *informer.Signal
}

// Resolver completes policies from the stored triggers. It is safe for concurrent use.
type Resolver struct {
	client        kubernetes.Interface
	custom        dynamic.Interface
	objects       Objects
	parser        policy.Parser
	kedaNamespace string

	cached  *recent.Map[string, *credentials]
	loading singleflight.Group
}

// New returns a resolver. It reads objects by name on demand and watches nothing.
func New(client kubernetes.Interface, custom dynamic.Interface, objects Objects, parser policy.Parser, options Options) *Resolver {
	return &Resolver{
		client: client, custom: custom, objects: objects, parser: parser,
		kedaNamespace: cmp.Or(options.KEDANamespace, "keda"),
		cached:        recent.New[string, *credentials](time.Hour),
	}
}

var (
	errNoObject  = fmt.Errorf("ScaledObject or ScaledJob: %w", scaling.ErrUnobserved)
	errNoTrigger = fmt.Errorf("%w: the request's metadata matches no trigger of the object in the cluster; this is normal for a moment after an edit", scaling.ErrUnobserved)
	errAmbiguous = fmt.Errorf("%w: cannot tell which trigger's authenticationRef applies, because several triggers have the same metadata; give each a different metricName", scaling.ErrBadPolicy)
)

// Resolve returns the policy to evaluate for a request, given the policy parsed from its
// metadata alone. Errors are in the policy's Invalid. version changes whenever the result
// does, and is empty if the result depends on nothing in the cluster.
func (r *Resolver) Resolve(ctx context.Context, ref scaling.Ref, sent map[string]string, parsed *scaling.Policy) (resolved *scaling.Policy, version string) {
	if stored, ok := r.objects.Triggers(ref); ok && len(stored) == 0 {
		return parsed, ""
	}
	return r.resolveStored(ctx, ref, sent, parsed)
}

func (r *Resolver) resolveStored(ctx context.Context, ref scaling.Ref, sent map[string]string, parsed *scaling.Policy) (*scaling.Policy, string) {
	// KEDA's cache can be ahead of ours.
	candidates, err := informer.Await(ctx, informer.DefaultTimeout, r.objects.Changed, func() ([]*Trigger, error) { return r.match(ref, sent) })
	switch {
	case errors.Is(err, errNoObject): // the evaluator reports this, with the cause
		return parsed, err.Error()
	case err != nil:
		return invalid(parsed, err), err.Error()
	case len(candidates) == 0:
		return parsed, ""
	}
	c, err := r.choose(ctx, candidates, sent)
	if err != nil {
		return invalid(parsed, err), err.Error()
	}
	resolved := r.apply(c, sent, parsed)
	if slices.ContainsFunc(candidates, func(t *Trigger) bool { return t.duplicate }) {
		return policy.WithOwnState(resolved), c.version + "duplicate"
	}
	return resolved, c.version
}

// match returns the stored triggers that a request could be for.
func (r *Resolver) match(ref scaling.Ref, sent map[string]string) ([]*Trigger, error) {
	stored, ok := r.objects.Triggers(ref)
	if !ok {
		return nil, errNoObject
	}
	var found []*Trigger
	for i := range stored {
		if stored[i].matches(sent) {
			found = append(found, &stored[i])
		}
	}
	if len(found) == 0 && len(stored) > 0 {
		return nil, errNoTrigger
	}
	return found, nil
}

// choose returns the credentials of the trigger that a request is for. Several candidates
// can differ only in their FromEnv keys and their authenticationRef.
func (r *Resolver) choose(ctx context.Context, candidates []*Trigger, sent map[string]string) (*credentials, error) {
	var chosen, empty *credentials
	for _, t := range candidates {
		switch c := r.credentialsOf(ctx, t); {
		case c.err != nil:
			return nil, c.err
		case len(c.params) == 0:
			empty = c
		case !identifies(sent, t, c, candidates):
		case chosen != nil, slices.ContainsFunc(candidates, t.isTwin):
			return nil, errAmbiguous
		default:
			chosen = c
		}
	}
	if chosen == nil && empty == nil {
		return nil, errAmbiguous
	}
	return cmp.Or(chosen, empty), nil
}

// identifies reports whether a request has t's value in every key that distinguishes t from
// the other candidates. Other keys are not compared: KEDA's copy of a password may be stale.
func identifies(sent map[string]string, t *Trigger, c *credentials, candidates []*Trigger) bool {
	for _, other := range candidates {
		for key, variable := range t.metadata {
			if other.metadata[key] != variable && sent[key] != c.metadata[key] {
				return false
			}
		}
	}
	return true
}

// apply parses a trigger with its credentials, once for each policy of the caller's cache.
func (r *Resolver) apply(c *credentials, sent map[string]string, parsed *scaling.Policy) *scaling.Policy {
	if c.name == "" {
		return parsed
	}
	if last := c.applied.Load(); last != nil && last.from == parsed {
		return last.policy
	}
	values, auth := sent, metadata.Auth{Name: c.name}
	if len(c.params) > 0 {
		values, auth.Params = c.metadata, c.params
	}
	if len(c.warnings) > 0 { // they are the likely cause of any error that names the object
		auth.Name += " (" + strings.Join(c.warnings, "; ") + ")"
	}
	// The HPA has the name and target that GetMetricSpec derived from the metadata alone.
	resolved := r.parser.ParseWithAuth(values, auth).SharedAs(parsed)
	for _, warning := range c.warnings {
		resolved.Warnings = append(resolved.Warnings, c.name+": "+warning)
	}
	c.applied.Store(&applied{from: parsed, policy: resolved})
	return resolved
}

func invalid(p *scaling.Policy, err error) *scaling.Policy {
	failed := *p
	failed.Invalid = err
	return &failed
}
