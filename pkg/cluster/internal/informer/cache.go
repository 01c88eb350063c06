// Package informer wraps client-go's informers. It caches small structs instead of API
// objects, and explains why an object is missing from the cache.
package informer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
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

	// watches has one entry per namespace, or only metav1.NamespaceAll.
	watches map[string]*namespaceWatch
}

type namespaceWatch struct {
	informer cache.SharedIndexInformer
	// handler has synced when it has received the whole initial list.
	handler cache.ResourceEventHandlerRegistration
	lastErr atomic.Pointer[error]
}

// New prepares a cache of some namespaces, or of all if there are none. The handler and
// the indexers receive converted objects.
func New(source Source, namespaces []string, handler cache.ResourceEventHandler, indexers cache.Indexers) (*Cache, error) {
	if len(namespaces) == 0 || slices.Contains(namespaces, metav1.NamespaceAll) {
		namespaces = []string{metav1.NamespaceAll}
	}
	c := &Cache{Kind: source.kind, watches: map[string]*namespaceWatch{}}
	for _, namespace := range namespaces {
		options := cache.SharedIndexInformerOptions{Indexers: indexers, ObjectDescription: source.kind}
		w := &namespaceWatch{informer: cache.NewSharedIndexInformerWithOptions(source.listWatch(namespace), source.example, options)}
		var err error
		w.handler, err = w.informer.AddEventHandler(handler)
		if err = errors.Join(err, w.informer.SetTransform(source.transform), w.informer.SetWatchErrorHandlerWithContext(w.onError)); err != nil {
			return nil, fmt.Errorf("create the %s informer: %w", c.Kind, err)
		}
		c.watches[namespace] = w
	}
	return c, nil
}

func (w *namespaceWatch) onError(ctx context.Context, r *cache.Reflector, err error) {
	w.lastErr.Store(&err)
	if w.synced() { // until then the readiness probe reports the error
		cache.DefaultWatchErrorHandler(ctx, r, err)
	}
}

func (w *namespaceWatch) synced() bool { return cache.IsDone(w.handler.HasSyncedChecker()) }

// OnChange calls changed for every added or updated object.
func OnChange(changed func(any)) cache.ResourceEventHandler {
	return cache.ResourceEventHandlerFuncs{
		AddFunc:    changed,
		UpdateFunc: func(_, obj any) { changed(obj) },
	}
}

// Identity returns the part of an object's metadata that caches and Events need.
func Identity(o metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: o.GetNamespace(), Name: o.GetName(),
		UID: o.GetUID(), ResourceVersion: o.GetResourceVersion(),
	}
}

// Run watches until the context ends. It calls onSync after each initial list.
func (c *Cache) Run(ctx context.Context, onSync func()) {
	var running sync.WaitGroup
	for _, w := range c.watches {
		running.Go(func() { w.informer.RunWithContext(ctx) })
		running.Go(func() {
			select {
			case <-w.handler.HasSyncedChecker().Done():
				onSync()
			case <-ctx.Done():
			}
		})
	}
	running.Wait()
}

// watchOf returns nil if the namespace is not watched. A nil cache watches nothing.
func (c *Cache) watchOf(namespace string) *namespaceWatch {
	if c == nil {
		return nil
	}
	if w := c.watches[metav1.NamespaceAll]; w != nil {
		return w
	}
	return c.watches[namespace]
}

// CheckNamespace returns an error if a namespace is not watched.
func (c *Cache) CheckNamespace(namespace string) error {
	if c.watchOf(namespace) == nil {
		return fmt.Errorf("namespace %s is not watched: add it to --watch-namespace (chart value watchNamespaces)", namespace)
	}
	return nil
}

// Get returns a cached object.
func Get[T any](c *Cache, namespace, name string) (*T, bool) {
	w := c.watchOf(namespace)
	if w == nil {
		return nil, false
	}
	obj, ok, err := w.informer.GetStore().GetByKey(namespace + "/" + name)
	if err != nil || !ok {
		return nil, false
	}
	kept, ok := obj.(*T)
	return kept, ok
}

// List returns all cached objects.
func (c *Cache) List() []any {
	var all []any
	for _, w := range c.watches {
		all = append(all, w.informer.GetStore().List()...)
	}
	return all
}

// ByIndex returns the objects that have a key in an index. The key includes the namespace.
func (c *Cache) ByIndex(namespace, index, key string) ([]any, error) {
	if w := c.watchOf(namespace); w != nil {
		return w.informer.GetIndexer().ByIndex(index, key)
	}
	return nil, c.CheckNamespace(namespace)
}

// Synced reports whether the initial lists have arrived.
func (c *Cache) Synced() bool {
	for _, w := range c.watches {
		if !w.synced() {
			return false
		}
	}
	return true
}

// SyncError explains why an initial list has not arrived.
func (c *Cache) SyncError() error {
	for _, namespace := range slices.Sorted(maps.Keys(c.watches)) {
		w := c.watches[namespace]
		switch err := w.lastErr.Load(); {
		case err == nil || w.synced():
		case apierrors.IsNotFound(*err):
			return fmt.Errorf("%ss are not listed yet, the cluster does not serve them (is the CRD installed?): %w", c.Kind, *err)
		default:
			return fmt.Errorf("%ss are not listed yet: %w", c.Kind, *err)
		}
	}
	return fmt.Errorf("%ss are not listed yet", c.Kind)
}

// NotFound returns the error for an object that is missing from the cache.
func (c *Cache) NotFound(namespace, name string) error {
	if c.Synced() {
		return fmt.Errorf("%s %s/%s: %w", c.Kind, namespace, name, scaling.ErrUnobserved)
	}
	return fmt.Errorf("%s %s/%s: %w: %w", c.Kind, namespace, name, scaling.ErrUnobserved, c.SyncError())
}
