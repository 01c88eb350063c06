package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	k8stesting "k8s.io/client-go/testing"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
	"github.com/dashpot-project/dashpot/pkg/cluster/internal/informer"
	"github.com/dashpot-project/dashpot/pkg/policy"
	"github.com/dashpot-project/dashpot/pkg/scaling"
)

// Informers keep small structs, however large the objects are.
func TestTransformStrips(t *testing.T) {
	three := int32(3)
	large := deployment(&three, 3)
	large.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubectl"}}
	large.Annotations = map[string]string{"a": strings.Repeat("x", 1<<20)}
	large.Spec.Template.Spec.Containers = []corev1.Container{{Name: "worker"}}
	objects := []runtime.Object{
		clustertest.Object(t, "ScaledObject", plainSpec), clustertest.Object(t, "ScaledJob", "{}"), large, kedaHPA(t, hpaSpec(""), "{}"),
	}
	synctest.Test(t, func(t *testing.T) {
		_, o := inCluster(t, objects...)
		deployments := o.workloads[schema.GroupKind{Group: "apps", Kind: "Deployment"}]
		for _, w := range []*informer.Cache{o.scaledObjects, o.scaledJobs, o.hpas, deployments} {
			for _, kept := range w.List() {
				switch kept := kept.(type) {
				case *scaledObject, *scaledJob, *hpa:
				case *workload:
					if len(kept.Annotations)+len(kept.ManagedFields) != 0 {
						t.Errorf("kept metadata: %+v", kept.ObjectMeta)
					}
				default:
					t.Errorf("of a %s, %T is kept", w.Kind, kept)
				}
			}
			if n := len(w.List()); n != 1 {
				t.Errorf("%d %ss are kept, want 1", n, w.Kind)
			}
		}
	})
}

func TestOnlyTheGivenNamespacesAreWatched(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := clustertest.NewServer(clustertest.Object(t, "ScaledObject", plainSpec), deployment(new(int32(3)), 3))
		clients := clientsOf(f)
		clients.Namespaces = []string{"bank", "shop"}
		o, err := New(clients, Options{})
		policies, policiesErr := NewPolicies(clients, policy.Parser{}, PoliciesOptions{})
		if err != nil || policiesErr != nil {
			t.Fatal(err, policiesErr)
		}
		clustertest.Run(t, o.Run)
		clustertest.Run(t, policies.Run)
		if got, _, err := observe(t, o, worker); err != nil || got.Spec != 3 || o.Ready() != nil || policies.Ready() != nil {
			t.Errorf("%d replicas, %v; ready: %v, %v", got.Spec, err, o.Ready(), policies.Ready())
		}
		_, _, err = observe(t, o, scaling.Ref{Kind: worker.Kind, Namespace: "mail", Name: "worker"})
		clustertest.WantUnobserved(t, err, "--watch-namespace")
		if _, err := policies.Metric(t.Context(), "mail", "jobs"); !errors.Is(err, scaling.ErrNoSuchMetric) || !strings.Contains(err.Error(), "--watch-namespace") {
			t.Errorf("a metric in another namespace: %v", err)
		}
		for _, action := range append(f.Kube.Actions(), f.Dynamic.Actions()...) {
			if !slices.Contains(clients.Namespaces, action.GetNamespace()) {
				t.Errorf("request outside the watched namespaces: %v", action)
			}
		}
	})
}

// The fake server cannot stream lists, like Kubernetes 1.30. Its Deployments total 156 MiB.
func TestUnrelatedDeploymentsDoNotAccumulateDuringStartup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count = 5000
		f := clustertest.NewServer(clustertest.Object(t, "ScaledObject", plainSpec))
		var peak uint64
		f.Kube.PrependReactor("list", "deployments", func(action k8stesting.Action) (bool, runtime.Object, error) {
			options := action.(k8stesting.ListActionImpl).ListOptions
			first, _ := strconv.Atoi(options.Continue)
			page, end := &appsv1.DeploymentList{}, count
			if next := first + int(options.Limit); options.Limit > 0 && options.ResourceVersion != "0" && next < count {
				page.Continue, end = strconv.Itoa(next), next
			}
			for i := first; i < end; i++ {
				d := deployment(nil, 1)
				d.Name, d.Annotations = fmt.Sprint("other-", i), map[string]string{"large": strings.Repeat("x", 32<<10)}
				page.Items = append(page.Items, *d)
			}
			if end == count {
				peak = heap()
			}
			return true, page, nil
		})
		before := heap()
		cached := start(t, f).workloads[schema.GroupKind{Group: "apps", Kind: "Deployment"}].List()
		grown := (int64(peak) - int64(before)) >> 20
		if t.Logf("the live heap grew by %d MiB", grown); len(cached) != count || grown > 32 {
			t.Errorf("%d Deployments cached, want %d in at most 32 MiB", len(cached), count)
		}
	})
}
