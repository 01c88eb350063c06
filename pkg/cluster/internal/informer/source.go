package informer

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"
)

// pageSize is how many full API objects of a kind are in memory during a list.
const pageSize = 250

// Client is a typed or dynamic client of one resource, with the list type L.
type Client[L runtime.Object] interface {
	List(context.Context, metav1.ListOptions) (L, error)
	Watch(context.Context, metav1.ListOptions) (watch.Interface, error)
}

// Source says where the objects of a kind come from, and what is kept of them.
type Source struct {
	kind      string
	example   runtime.Object
	listWatch func(namespace string) cache.ListerWatcher
	transform cache.TransformFunc
}

// Typed returns the source of a built-in kind. clientset tells client-go whether lists can
// be streamed.
func Typed[O, T any, P interface {
	*O
	runtime.Object
}, L runtime.Object, C Client[L]](kind string, clientset any, client func(namespace string) C, convert func(P) T) Source {
	transform := func(obj any) any {
		switch o := obj.(type) {
		case P:
			return convert(o)
		case *converted:
			return o.value
		}
		return obj // client-go transforms streamed lists twice
	}
	return Source{
		kind: kind, example: P(new(O)),
		transform: func(obj any) (any, error) { return transform(obj), nil },
		listWatch: func(namespace string) cache.ListerWatcher {
			c := client(namespace)
			return cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
				ListWithContextFunc: func(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
					return listInPages[L](ctx, c, transform)
				},
				WatchFuncWithContext: c.Watch,
			}, clientset)
		},
	}
}

// Dynamic returns the source of a custom resource.
func Dynamic[T any](kind string, client dynamic.Interface, resource schema.GroupVersionResource, convert func(*unstructured.Unstructured) T) Source {
	return Typed(kind, client, client.Resource(resource).Namespace, convert)
}

// converted carries a converted object through client-go, which needs a runtime.Object.
type converted struct {
	metav1.PartialObjectMetadata
	value any
}

// listInPages converts each page before it requests the next. On servers that cannot stream
// lists, client-go would hold every full object at once. It sets no resourceVersion, because
// their watch cache ignores the page size.
func listInPages[L runtime.Object](ctx context.Context, client Client[L], convert func(any) any) (runtime.Object, error) {
	all := &internalversion.List{}
	keep := func(obj runtime.Object) error {
		object, err := meta.Accessor(obj)
		if err == nil {
			all.Items = append(all.Items, &converted{metav1.PartialObjectMetadata{ObjectMeta: Identity(object)}, convert(obj)})
		}
		return err
	}
	for options := (metav1.ListOptions{Limit: pageSize}); ; {
		page, err := client.List(ctx, options)
		if err != nil {
			return nil, err
		}
		position, err := meta.ListAccessor(page)
		if err := errors.Join(err, meta.EachListItem(page, keep)); err != nil {
			return nil, err
		}
		all.ResourceVersion, options.Continue = position.GetResourceVersion(), position.GetContinue()
		if options.Continue == "" {
			return all, nil
		}
	}
}
