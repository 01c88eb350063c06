package controller

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	k8stesting "k8s.io/client-go/testing"

	"github.com/dashpot-project/dashpot/pkg/cluster/internal/clustertest"
)

// Another Secret with the same password changes the object and not the policy: who is told
// of the one has to look at the generation too.
func TestAnotherSecretOfTheSameContent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, p, _ := policiesOf(t, aMetric(t, "jobs", withSecret), secret("redis-auth", "password", "x"), secret("redis-auth-2", "password", "x"))
		first := get(t, p, "jobs")
		u := aMetric(t, "jobs", strings.Replace(withSecret, "redis-auth", "redis-auth-2", 1))
		u.SetGeneration(2)
		update(t, f, u)
		second := p.Metrics()[0]
		if second.Generation != 2 || second.Policy != first.Policy {
			t.Errorf("generation %d, same policy %v", second.Generation, second.Policy == first.Policy)
		}
	})
}

// Secrets that the API server is slow to give (its KMS is away) keep nobody else's metric
// from being known.
func TestSlowSecretsOfOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var objects []runtime.Object
		for i := range 100 {
			objects = append(objects, aMetric(t, fmt.Sprintf("with-secret-%d", i), withSecret))
		}
		f := clustertest.NewServer(objects...)
		f.Kube.PrependReactor("get", "secrets", func(k8stesting.Action) (bool, runtime.Object, error) {
			time.Sleep(secretTimeout)
			return true, nil, context.DeadlineExceeded
		})
		p, _ := startPolicies(t, f, Options{})
		clustertest.Advance(10 * time.Minute)
		began := time.Now()
		if err := f.Dynamic.Tracker().Create(clustertest.Metrics, aMetric(t, "jobs", plainMetric), "shop"); err != nil {
			t.Fatal(err)
		}
		for {
			if _, err := p.Metric(t.Context(), "shop", "jobs"); err == nil {
				break
			}
		}
		if took := time.Since(began); took > 10*time.Second {
			t.Errorf("a metric without a Secret was unknown for %s", took)
		}
	})
}

// The API server is slow for a single request, and quick again from then on.
func TestOneSlowSecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := clustertest.NewServer(aMetric(t, "jobs", withSecret), secret("redis-auth", "password", "x"))
		first := true
		f.Kube.PrependReactor("get", "secrets", func(k8stesting.Action) (bool, runtime.Object, error) {
			if !first {
				return false, nil, nil
			}
			first = false
			time.Sleep(secretTimeout)
			return true, nil, context.DeadlineExceeded
		})
		began := time.Now()
		p, _ := startPolicies(t, f, Options{})
		for {
			if _, err := p.Metric(t.Context(), "shop", "jobs"); err == nil {
				break
			}
		}
		if took := time.Since(began); took > 20*time.Second {
			t.Errorf("unknown for %s, of which the API server was slow for %s", took, secretTimeout)
		}
	})
}
