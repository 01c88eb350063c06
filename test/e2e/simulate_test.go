//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/dashpot-project/dashpot/internal/simulate"
	"github.com/dashpot-project/dashpot/internal/trace"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

const simulatedPoll = 4 * time.Second

const simulatedObject = `apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: worker}
spec:
  scaleTargetRef: {name: worker}
  pollingInterval: 4
  cooldownPeriod: 10
  advanced:
    horizontalPodAutoscalerConfig:
      %s
  triggers:
%s
`

const (
	kedaTrigger = `  - type: redis
    metadata: {address: "$REDIS", listName: jobs, listLength: "5"}
`
	companionTrigger = `  - type: external-push
    metadata: {scalerAddress: "$SCALER", source: scaledobject}
`
	dashpotTrigger = `  - type: external-push
    metadata:
      scalerAddress: "$SCALER"
      source: redis
      address: "$REDIS"
      listName: jobs
      listLength: "5"
      interval: "1"
      cooldownPeriod: "10"
      behavior: |
        scaleUp: {policies: [{type: Pods, value: 4, periodSeconds: 3}]}
        scaleDown: {stabilizationWindowSeconds: 9, policies: [{type: Pods, value: 3, periodSeconds: 5}]}
`
)

// stage is a queue length, which lasts until the workload has these replicas.
type stage struct {
	jobs     int
	replicas int32
}

// testSimulate compares the simulator with the real control plane. Every step of these
// scenarios is the largest that a policy allows, so delays change their times but not their order.
func testSimulate(t *testing.T) {
	behavior := func(scaleDown string) string {
		return "behavior: {scaleUp: {policies: [{type: Pods, value: 4, periodSeconds: 3}]}, scaleDown: " + scaleDown + "}"
	}
	scenario.Together(t, map[string]func(*testing.T){
		// The HPA counts its last step up against this policy, and KEDA then skips the rest of it.
		"KEDA alone": asSimulated(
			behavior("{stabilizationWindowSeconds: 5, policies: [{type: Pods, value: 4, periodSeconds: 1800}]}"),
			kedaTrigger, stage{50, 10}, stage{5, 5}, stage{0, 0}),
		"companion": asSimulated(
			behavior("{stabilizationWindowSeconds: 9, policies: [{type: Pods, value: 3, periodSeconds: 5}]}"),
			kedaTrigger+companionTrigger, stage{50, 10}, stage{0, 0}),
		"Dashpot trigger": asSimulated(transparent, dashpotTrigger, stage{50, 10}, stage{0, 0}),
	})
}

func asSimulated(behavior, triggers string, stages ...stage) func(*testing.T) {
	return func(t *testing.T) {
		w := newWorkload(t, env.pair, 0)
		triggers := strings.NewReplacer("$REDIS", w.Redis.Addr(), "$SCALER", w.pair.Target()).Replace(triggers)
		object := fmt.Sprintf(simulatedObject, strings.ReplaceAll(behavior, "\n", "\n      "), triggers)
		w.applyAndAwaitPoll(object)

		recorder, start, samples := w.Record(), time.Now(), []trace.Sample{{}}
		var changes []simulate.Change
		for _, s := range stages {
			w.Queue("jobs", s.jobs)
			samples = append(samples, trace.Sample{At: time.Since(start), Value: float64(s.jobs)})
			w.Await(s.replicas, time.Minute)
			w.Steady(w.Record(), 5*time.Second, s.replicas) // a Dashpot pod may observe the last step late
			scenario.Eventually(t, func() error {           // the simulated polls and syncs may come later
				if changes = replay(t, object, samples, time.Since(start)); changes[len(changes)-1].Replicas != s.replicas {
					return fmt.Errorf("simulated %v, but the cluster has %s", changes, recorder.History())
				}
				return nil
			})
		}
		var counts []int32
		for _, c := range changes {
			counts = append(counts, c.Replicas)
		}
		history := w.Expect(recorder, counts...)
		for i := 1; i < len(changes) && !t.Failed(); i++ {
			late := history[i].At.Sub(start) - time.Duration(changes[i].At)
			t.Logf("%d replicas: simulated at %v, real %+.1fs", counts[i], changes[i].At, late.Seconds())
			if scenario.Full() && late.Abs() > simulatedPoll+hpaSync {
				t.Errorf("the difference is more than one poll and one sync, %v", simulatedPoll+hpaSync)
			}
		}
	}
}

func (w *workload) applyAndAwaitPoll(object string) {
	if err := env.cluster.Apply(w.T.Context(), w.Namespace, object); err != nil {
		w.T.Fatal(err)
	}
	scenario.Eventually(w.T, func() error {
		stored, err := env.cluster.Dynamic.Resource(scaledObjects).Namespace(w.Namespace).Get(w.T.Context(), scenario.Worker, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if status, _ := stored.Object["status"].(map[string]any); status["triggersActivity"] == nil {
			return fmt.Errorf("KEDA has not polled: %v", status)
		}
		return nil
	})
}

func replay(t *testing.T, object string, samples []trace.Sample, length time.Duration) []simulate.Change {
	w, err := simulate.Parse(t.Context(), "worker.yaml", object)
	if err != nil {
		t.Fatal(err)
	}
	load, err := simulate.MetricLoad(&trace.Trace{Length: length, Series: []trace.Series{{Samples: samples}}}, 1)
	if err != nil {
		t.Fatal(err)
	}
	result, err := w.Run(t.Context(), load, simulate.Options{Sync: hpaSync})
	if err != nil {
		t.Fatal(err)
	}
	return result.Changes
}
