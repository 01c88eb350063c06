//go:build e2e

package native_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/dashpot-project/dashpot/pkg/apis/v1alpha1"
	"github.com/dashpot-project/dashpot/test/e2e/cluster"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// statusSpacing is the shortest time between two statuses that differ only in numbers.
const statusSpacing = 15 * time.Second

// written is one write of a StabilizedMetric.
type written struct {
	status v1alpha1.Status
}

// findings are the conditions without the words that move with every decision.
func (w written) findings() string {
	var b strings.Builder
	for _, c := range w.status.Conditions {
		fmt.Fprintf(&b, "%s=%s/%s ", c.Type, c.Status, c.Reason)
	}
	return b.String()
}

// testStatusRate lets the queue change every second: the status follows at most every 15 s.
func testStatusRate(t *testing.T) {
	w := newWorkload(t, 1)
	w.Queue(jobs, 37)
	w.apply(metric{name: jobs, cooldown: 30, up: jumpUp, down: jumpDown})
	w.scale(transparent())
	w.awaitDecided(jobs, 8)
	start := time.Now()
	writes := w.watchWrites()
	for i := range 48 {
		w.Queue(jobs, 36+i%5) // 8 replicas still
		time.Sleep(time.Second)
	}
	w.Queue(jobs, 45)
	w.awaitDecided(jobs, 9)
	list, updates := writes(), 0
	for i := 1; i < len(list); i++ {
		if list[i].findings() == list[i-1].findings() {
			updates++
		}
	}
	// One write may have been in flight at the start.
	if limit := int(time.Since(start)/statusSpacing) + 2; updates > limit {
		t.Errorf("%d status writes without a change of condition, want at most %d", updates, limit)
	}
}

// watchWrites notes every write of the metric jobs until the result is called.
func (w *workload) watchWrites() func() []written {
	w.T.Helper()
	watcher, err := env.cluster.Dynamic.Resource(stabilizedMetrics).Namespace(w.Namespace).Watch(w.T.Context(), metav1.ListOptions{
		FieldSelector: fields.OneTermEqualSelector("metadata.name", jobs).String(),
	})
	if err != nil {
		w.T.Fatal(err)
	}
	var list []written
	done := make(chan struct{})
	go func() {
		defer close(done)
		for event := range watcher.ResultChan() {
			object, ok := event.Object.(*unstructured.Unstructured)
			if !ok {
				continue
			}
			var m v1alpha1.StabilizedMetric
			if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &m); err != nil {
				w.T.Errorf("read a StabilizedMetric: %v", err)
				return
			}
			list = append(list, written{status: m.Status})
		}
	}()
	return func() []written {
		watcher.Stop()
		<-done
		return list
	}
}

// testLeaderKilled kills the adapter that writes statuses: the other one takes over,
// and the one that comes back leaves it at that.
func testLeaderKilled(t *testing.T) {
	w := newWorkload(t, 1)
	w.Queue(jobs, 20)
	w.apply(metric{name: jobs, cooldown: 30, up: jumpUp, down: jumpDown})
	w.scale(transparent())
	w.awaitDecided(jobs, 4)
	leader := w.leader()
	killed := w.replicaCalled(leader)
	env.adapters.Kill(killed)
	at := time.Now()
	w.Queue(jobs, 40)
	w.awaitDecided(jobs, 8)
	t.Logf("leader killed, status written by the other after %.1f s", time.Since(at).Seconds())
	next := w.leader()
	if next == leader {
		t.Errorf("the leader is still %s", leader)
	}
	if err := env.adapters.Restart(t.Context(), killed); err != nil {
		t.Fatal(err)
	}
	w.Steady(w.Record(), 5*time.Second, 8)
	if now := w.leader(); now != next {
		t.Errorf("the leader changed from %s to %s without need", next, now)
	}
	w.awaitHPA(scenario.Worker, autoscalingv2.ScalingActive, corev1.ConditionTrue, "ValidMetricFound", "")
}

// leader is who holds the Lease.
func (w *workload) leader() string {
	w.T.Helper()
	lease, err := env.cluster.Client.CoordinationV1().Leases(cluster.AdapterNamespace).Get(w.T.Context(), cluster.AdapterLease, metav1.GetOptions{})
	if err != nil || lease.Spec.HolderIdentity == nil {
		w.T.Fatalf("no leader: %v", err)
	}
	return *lease.Spec.HolderIdentity
}

// replicaCalled is the index of the adapter that has an identity, as its log says.
func (w *workload) replicaCalled(identity string) int {
	w.T.Helper()
	for i := range env.adapters.Count() {
		log, err := env.cluster.Logs(env.adapters.LogName(i))
		if err != nil {
			w.T.Fatal(err)
		}
		for line := range strings.Lines(log) {
			if strings.Contains(line, "started leading") && strings.Contains(line, identity) {
				return i
			}
		}
	}
	w.T.Fatalf("no adapter has logged that it leads as %s", identity)
	return 0
}
