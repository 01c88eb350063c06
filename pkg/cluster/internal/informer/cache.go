// Package informer wraps client-go's informers. It caches small structs instead of API
// objects, and explains why an object is missing from the cache.
package informer

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Cache holds the objects of one kind.
type Cache struct {
	// Kind names the objects in messages.
	Kind string
	// Wanted is set by the owner once it needs the cache to run.
	Wanted atomic.Bool

	informer cache.SharedIndexInformer
	// synced is done when the handler has received the whole initial list.
	synced  cache.DoneChecker
	lastErr atomic.Pointer[error]
}

// New prepares a cache. The handler receives objects as convert returns them.
func New(kind string, informer cache.SharedIndexInformer, convert func(any) any, handler cache.ResourceEventHandler) (*Cache, error) {
	c := &Cache{Kind: kind, informer: informer}
	transform := func(obj any) (any, error) { return convert(obj), nil }
	onError := func(ctx context.Context, r *cache.Reflector, err error) {
		c.lastErr.Store(&err)
		if c.Synced() { // until then the readiness probe reports the error
			cache.DefaultWatchErrorHandler(ctx, r, err)
		}
	}
	registration, err := informer.AddEventHandler(handler)
	if err = errors.Join(err, informer.SetTransform(transform), informer.SetWatchErrorHandlerWithContext(onError)); err != nil {
		return nil, fmt.Errorf("create the %s informer: %w", kind, err)
	}
	c.synced = registration.HasSyncedChecker()
	return c, nil
}

// OnChange calls changed for every added or updated object.
func OnChange(changed func(any)) cache.ResourceEventHandler {
	return cache.ResourceEventHandlerFuncs{
		AddFunc:    changed,
		UpdateFunc: func(_, obj any) { changed(obj) },
	}
}

// Converter makes a conversion idempotent: client-go transforms streamed lists twice.
func Converter[A, T any](convert func(A) T) func(any) any {
	return func(obj any) any {
		if object, ok := obj.(A); ok {
			return convert(object)
		}
		return obj
	}
}

// Identity returns the part of an object's metadata that caches and Events need.
func Identity(o metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: o.GetNamespace(), Name: o.GetName(),
		UID: o.GetUID(), ResourceVersion: o.GetResourceVersion(),
	}
}

// Run watches until the context ends. It calls onSync after the initial list.
func (c *Cache) Run(ctx context.Context, onSync func()) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { c.informer.RunWithContext(ctx) })
	select {
	case <-c.synced.Done():
		onSync()
	case <-ctx.Done():
	}
}

// Get returns a cached object. A nil cache is empty.
func Get[T any](c *Cache, namespace, name string) (*T, bool) {
	if c == nil {
		return nil, false
	}
	obj, ok, err := c.informer.GetStore().GetByKey(namespace + "/" + name)
	if err != nil || !ok {
		return nil, false
	}
	kept, ok := obj.(*T)
	return kept, ok
}

// List returns all cached objects.
func (c *Cache) List() []any { return c.informer.GetStore().List() }

// ByIndex returns the objects that have a key in an index.
func (c *Cache) ByIndex(index, key string) ([]any, error) {
	return c.informer.GetIndexer().ByIndex(index, key)
}

// Synced reports whether the initial list has arrived.
func (c *Cache) Synced() bool {
	select {
	case <-c.synced.Done():
		return true
	default:
		return false
	}
}

// SyncError explains why the initial list has not arrived.
func (c *Cache) SyncError() error {
	err := c.lastErr.Load()
	switch {
	case err == nil:
		return fmt.Errorf("%ss are not listed yet", c.Kind)
	case apierrors.IsNotFound(*err):
		return fmt.Errorf("%ss are not listed yet, the cluster does not serve them (is the CRD installed?): %w", c.Kind, *err)
	}
	return fmt.Errorf("%ss are not listed yet: %w", c.Kind, *err)
}

// NotFound returns the error for an object that is missing from the cache.
func (c *Cache) NotFound(namespace, name string) error {
	if c.Synced() {
		return fmt.Errorf("%s %s/%s: %w", c.Kind, namespace, name, scaling.ErrUnobserved)
	}
	return fmt.Errorf("%s %s/%s: %w: %w", c.Kind, namespace, name, scaling.ErrUnobserved, c.SyncError())
}
