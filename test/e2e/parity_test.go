//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// migration turns KEDA's trigger into the trigger under test.
type migration func(trigger) trigger

// asKEDA runs a scenario with KEDA's own trigger, and again after the two-line migration to
// Dashpot. Both runs must reach the scenario's counts.
func asKEDA(run func(*testing.T, migration)) func(*testing.T) {
	return func(t *testing.T) {
		scenario.Together(t, map[string]func(*testing.T){
			"KEDA":    func(t *testing.T) { run(t, func(tr trigger) trigger { return tr }) },
			"Dashpot": func(t *testing.T) { run(t, toDashpot) },
		})
	}
}

func toDashpot(tr trigger) trigger {
	tr.metadata = merged(tr.metadata, map[string]string{"scalerAddress": env.pair.Target(), "source": tr.kind})
	tr.kind = "external"
	return tr
}

// polled is a ScaledObject with KEDA's default cooldown, whose HPA follows its metric at once.
func polled(tr trigger) object {
	o := stabilised(tr)
	o.cooldown = 300
	return o
}

func testTriggerAuthentication(t *testing.T, migrate migration) {
	w := newWorkload(t, env.pair, 0)
	side := kedaSide{t, w.Namespace}
	setPassword := func(password string) {
		w.Do("ACL", "SETUSER", "reader", "reset", "on", ">"+password, "~*", "+@all")
		w.Do("CLIENT", "KILL", "USER", "reader")
		side.applyObject("v1", "Secret", "login", map[string]any{"stringData": map[string]string{"password": password}})
	}
	setPassword("first")
	side.applyObject("keda.sh/v1alpha1", "TriggerAuthentication", "login", map[string]any{"spec": map[string]any{
		"secretTargetRef": []any{map[string]string{"parameter": "password", "name": "login", "key": "password"}},
	}})
	// A client without the password must not be able to read as the default user.
	w.Do("ACL", "SETUSER", "default", "-@read", "-@scripting")
	tr := w.keda("jobs")
	tr.metadata["username"] = "reader"
	tr.fields = map[string]any{"authenticationRef": map[string]string{"name": "login"}}
	w.Queue("jobs", 12)
	w.apply(polled(migrate(tr)))
	settleAt(3, time.Minute, w)

	setPassword("rotated")
	w.Queue("jobs", 37)
	settleAt(8, time.Minute, w)
}

// testFallback makes reads fail but keeps Redis up: KEDA 2.21 applies no fallback while it
// cannot connect its own redis scaler.
func testFallback(t *testing.T, migrate migration) {
	w := newWorkload(t, env.pair, 0)
	w.Queue("jobs", 12)
	tr := w.keda("jobs")
	tr.fields = map[string]any{"metricType": "AverageValue"}
	o := polled(migrate(tr))
	o.fields = map[string]any{"fallback": map[string]int{"failureThreshold": 3, "replicas": 7}}
	w.apply(o)
	settleAt(3, time.Minute, w)
	w.Do("ACL", "SETUSER", "default", "-@read", "-@scripting")
	settleAt(7, time.Minute, w)
	w.Do("ACL", "SETUSER", "default", "+@all")
	w.Await(3, time.Minute)
}

// testMetricTypeValue relies on the HPA multiplying the replicas by value/target at each
// sync. AverageValue would give 2 replicas and then 1.
func testMetricTypeValue(t *testing.T, migrate migration) {
	w := newWorkload(t, env.pair, 0)
	tr := w.keda("jobs")
	tr.fields = map[string]any{"metricType": "Value"}
	o := polled(migrate(tr))
	o.max = 8
	w.Queue("jobs", 10)
	w.apply(o)
	settleAt(8, time.Minute, w)
	w.Queue("jobs", 3)
	settleAt(2, time.Minute, w) // 8, 5, 3, 2, and ceil(2 × 0.6) is 2
}

func testReadOnlyUser(t *testing.T, migrate migration) {
	w := newWorkload(t, env.pair, 0)
	w.Do("ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@read", "+ping", "+info")
	w.Do("XGROUP", "CREATE", "jobs", "workers", "0", "MKSTREAM")
	for i := range 12 {
		w.Do("XADD", "jobs", "*", "job", i)
	}
	w.apply(polled(migrate(trigger{kind: "redis-streams", metadata: map[string]string{
		"address": w.Redis.Addr(), "username": "reader", "password": "secret",
		"stream": "jobs", "consumerGroup": "workers", "lagCount": "5", "activationLagCount": "1",
	}})))
	settleAt(3, time.Minute, w)
}

func testSlowSource(t *testing.T, migrate migration) {
	var length atomic.Int64
	length.Store(12)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-r.Context().Done():
		case <-time.After(4 * time.Second):
			fmt.Fprintf(w, `{"length": %d}`, length.Load())
		}
	}))
	t.Cleanup(server.Close)
	w := newWorkload(t, env.pair, 0)
	o := polled(migrate(trigger{kind: "metrics-api", metadata: map[string]string{
		"url": server.URL, "valueLocation": "length", "targetValue": "5", "timeout": "10000",
	}}))
	o.polling = 10
	w.apply(o)
	settleAt(3, time.Minute, w)
	length.Store(3)
	w.Await(1, time.Minute)
}

// testScaledJob plays the worker: it empties the queue and removes the Jobs, whose pods are
// never scheduled. A cached queue length would start more Jobs.
func testScaledJob(t *testing.T, migrate migration) {
	w := newWorkload(t, env.pair, 0)
	tr := w.keda("jobs")
	tr.metadata["listLength"] = "1"
	tr.metadata["interval"] = "60" // KEDA ignores it
	kedaSide{t, w.Namespace}.applyObject("keda.sh/v1alpha1", "ScaledJob", scenario.Worker, map[string]any{"spec": map[string]any{
		"pollingInterval": 2, "triggers": []any{migrate(tr).manifest()},
		"jobTargetRef": map[string]any{"template": map[string]any{"spec": map[string]any{
			"restartPolicy": "Never", "containers": []any{map[string]string{"name": "worker", "image": "worker"}},
		}}},
	}})
	for _, messages := range []int{1, 3} {
		w.Queue("jobs", messages)
		w.settleJobs(messages)
		w.Queue("jobs", 0)
		w.settleJobs(messages) // lets a poll in flight finish
		err := env.cluster.Client.BatchV1().Jobs(w.Namespace).DeleteCollection(t.Context(),
			metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}, metav1.ListOptions{})
		if err != nil {
			t.Fatal(err)
		}
		w.settleJobs(0)
	}
}

// settleJobs waits for n Jobs and checks that three polls later there are still n.
func (w *workload) settleJobs(n int) {
	w.T.Helper()
	check := func() error {
		list, err := env.cluster.Client.BatchV1().Jobs(w.Namespace).List(w.T.Context(), metav1.ListOptions{})
		if err == nil && len(list.Items) != n {
			err = fmt.Errorf("%d Jobs, want %d\n%s", len(list.Items), n, w.explain())
		}
		return err
	}
	scenario.Eventually(w.T, check)
	time.Sleep(6 * time.Second)
	if err := check(); err != nil {
		w.T.Fatal(err)
	}
}
