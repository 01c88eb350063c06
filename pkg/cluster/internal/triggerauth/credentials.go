package triggerauth

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

const (
	// refreshInterval is how long credentials are cached. retryInterval applies instead
	// after a failed lookup or source read, so that a fix or a rotation is noticed soon.
	refreshInterval = time.Minute
	retryInterval   = 5 * time.Second
	loadTimeout     = 10 * time.Second
)

// credentials are the resolved authenticationRef of one trigger.
type credentials struct {
	name   string
	params map[string]string
	// metadata is the stored metadata with its FromEnv keys resolved. It is set with params.
	metadata map[string]string
	warnings []string
	err      error
	version  string

	checked   atomic.Pointer[time.Time]
	retrySoon atomic.Bool
	applied   atomic.Pointer[applied]
}

// applied caches the policy with credentials that belongs to a policy without them.
type applied struct{ from, policy *scaling.Policy }

func (c *credentials) fresh() bool {
	age := time.Since(*c.checked.Load())
	return age < retryInterval || age < refreshInterval && !c.retrySoon.Load()
}

// ReadFailed refreshes an object's credentials early, because they may have been rotated.
func (r *Resolver) ReadFailed(ref scaling.Ref) {
	stored, _ := r.objects.Triggers(ref)
	for i := range stored {
		if c, ok := r.cached.Get(stored[i].id); ok {
			c.retrySoon.Store(true)
		}
	}
}

// credentialsOf returns a trigger's credentials. If the API server is slow, it returns the
// cached ones while the refresh continues in the background.
func (r *Resolver) credentialsOf(ctx context.Context, t *Trigger) *credentials {
	if t.auth.Name == "" {
		return &credentials{}
	}
	if last, ok := r.cached.Get(t.id); ok {
		if last.fresh() {
			return last
		}
		last.checked.Store(new(time.Now())) // only this request waits
	}
	done := r.loading.DoChan(t.id, func() (any, error) {
		r.refresh(context.WithoutCancel(ctx), t)
		return nil, nil
	})
	select {
	case <-done:
	case <-time.After(informer.DefaultTimeout):
	case <-ctx.Done():
	}
	if c, ok := r.cached.Get(t.id); ok {
		return c
	}
	return &credentials{err: fmt.Errorf("%s: %w: waiting for the API server", t.auth, scaling.ErrUnobserved)}
}

// refresh reloads credentials. Working ones are kept during an API server outage, but not
// after their Secret is deleted or access to it is revoked.
func (r *Resolver) refresh(ctx context.Context, t *Trigger) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	c := &credentials{name: t.auth.String(), params: map[string]string{}}
	err := r.load(ctx, t, c)
	switch last, ok := r.cached.Get(t.id); {
	case isTransient(err) && ok && last.err == nil:
		return
	case isTransient(err):
		c.err = fmt.Errorf("%s: %w", c.name, err)
	case err != nil:
		c.err = fmt.Errorf("%w: %s: %w", scaling.ErrBadPolicy, c.name, err)
	}
	c.version = digest(c.params, c.metadata, c.warnings)
	c.checked.Store(new(time.Now()))
	c.retrySoon.Store(err != nil || len(c.warnings) > 0)
	r.cached.Put(t.id, c)
}

// load reads only the parameters that the source accepts, so a reference that just
// configures mTLS between KEDA and Dashpot needs no access to Secrets.
//
// As in KEDA, a missing object or key leaves its parameters empty. A parameter that KEDA can
// read and Dashpot cannot is an error, unless the metadata has a value for it.
func (r *Resolver) load(ctx context.Context, t *Trigger, c *credentials) error {
	needed := r.parser.AuthParameters(t.metadata)
	if len(needed) == 0 {
		return nil
	}
	in := &reader{client: r.client, custom: r.custom, workload: t.workload, data: map[dataRef]map[string]string{}}
	spec, namespace, err := in.authentication(ctx, t.auth, r.kedaNamespace)
	if err != nil {
		return c.tolerate(err, true)
	}
	// Of the supported sources, only KEDA's Prometheus scaler uses a cloud identity.
	if err := c.tolerate(spec.identityError(), t.metadata["source"] != "prometheus"); err != nil {
		return err
	}
	if spec.FilePath != "" { // the file replaces all other providers, and may be for mTLS only
		return c.tolerate(unsupported("filePath"), true)
	}
	providers, required := spec.providers(in, namespace), false
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		provide, ok := providers[name]
		if !ok {
			continue
		}
		if value, err := provide(ctx); err == nil {
			c.params[name], required = value, required || needed[name]
		} else if err := c.tolerate(fmt.Errorf("parameter %s: %w", name, err), !needed[name] || errors.Is(err, errNotFound)); err != nil {
			return err
		}
	}
	if len(c.params) == 0 {
		return nil
	}
	if c.metadata, err = in.resolveMetadata(ctx, t.metadata); err != nil {
		clear(c.params)
	}
	return c.tolerate(err, !required)
}

// tolerate turns a permanent error into a warning if the trigger may work despite it.
func (c *credentials) tolerate(err error, mayWork bool) error {
	if err == nil || isTransient(err) || !mayWork {
		return err
	}
	c.warnings = append(c.warnings, err.Error())
	return nil
}
