// Package clustertest has the fake API server and helpers that the tests of pkg/cluster share.
package clustertest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	kubefake "k8s.io/client-go/kubernetes/fake"
	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// The custom resources that the fake API server can list.
var (
	ScaledObjects = schema.GroupVersionResource{Group: "keda.sh", Version: "v1alpha1", Resource: "scaledobjects"}
	ScaledJobs    = ScaledObjects.GroupVersion().WithResource("scaledjobs")
	Metrics       = v1alpha1.GroupVersion.WithResource(v1alpha1.Resource)
)

// Server is a fake API server.
type Server struct {
	Kube    *kubefake.Clientset
	Dynamic *dynamicfake.FakeDynamicClient
}

// NewServer returns a server that holds the objects.
func NewServer(objects ...runtime.Object) Server {
	kinds := map[schema.GroupVersionResource]string{ScaledObjects: "ScaledObjectList", ScaledJobs: "ScaledJobList", Metrics: "StabilizedMetricList"}
	var core, custom []runtime.Object
	for _, o := range objects {
		if _, ok := o.(*unstructured.Unstructured); ok {
			custom = append(custom, o)
		} else {
			core = append(core, o)
		}
	}
	return Server{
		Kube:    kubefake.NewSimpleClientset(core...),
		Dynamic: dynamicfake.NewSimpleDynamicClientWithCustomListKinds(runtime.NewScheme(), kinds, custom...),
	}
}

// Parse decodes a YAML manifest.
func Parse[T any](tb testing.TB, text string) *T {
	tb.Helper()
	v := new(T)
	if err := yaml.UnmarshalStrict([]byte(text), v); err != nil {
		tb.Fatalf("manifest: %v\n%s", err, text)
	}
	return v
}

// Object returns a KEDA object named shop/worker.
func Object(tb testing.TB, kind, spec string) *unstructured.Unstructured {
	tb.Helper()
	u := &unstructured.Unstructured{Object: map[string]any{}}
	u.SetAPIVersion(ScaledObjects.GroupVersion().String())
	u.SetKind(kind)
	u.SetNamespace("shop")
	u.SetName("worker")
	u.SetUID("uid-of-worker")
	u.Object["spec"] = *Parse[map[string]any](tb, spec)
	// As the client decodes it: whole numbers are int64.
	data, err := u.MarshalJSON()
	if err != nil {
		tb.Fatal(err)
	}
	if err := u.UnmarshalJSON(data); err != nil {
		tb.Fatal(err)
	}
	return u
}

// Run starts a component in a synctest bubble, waits until it is idle, and stops it after the
// test.
func Run(t *testing.T, run func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- run(ctx) }()
	synctest.Wait()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
	})
}

// WantUnobserved requires a scaling.ErrUnobserved that contains all the words.
func WantUnobserved(t *testing.T, err error, words ...string) {
	t.Helper()
	if !errors.Is(err, scaling.ErrUnobserved) {
		t.Fatalf("got %v, want ErrUnobserved", err)
	}
	for _, word := range words {
		if !strings.Contains(err.Error(), word) {
			t.Errorf("error %q does not say %q", err, word)
		}
	}
}

// Advance moves the clock of a synctest bubble and waits until the bubble is idle.
func Advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}
