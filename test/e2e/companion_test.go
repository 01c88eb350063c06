//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/dashpot-project/dashpot/internal/manifest"
	"github.com/dashpot-project/dashpot/internal/migrate"
	"github.com/dashpot-project/dashpot/internal/rabbittest"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

const rabbitObjects = `apiVersion: v1
kind: Secret
metadata: {name: rabbitmq}
stringData: {host: %q}
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata: {name: rabbitmq}
spec:
  secretTargetRef: [{parameter: host, name: rabbitmq, key: host}]
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: worker}
spec:
  scaleTargetRef: {name: worker}
  pollingInterval: 2
  cooldownPeriod: 15
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleUp:
          policies: [{type: Pods, value: 4, periodSeconds: 3}]
        scaleDown:
          stabilizationWindowSeconds: 25
          policies: [{type: Pods, value: 2, periodSeconds: 8}]
  triggers:
  - type: rabbitmq
    metadata: {queueName: jobs, mode: QueueLength, value: "5"}
    authenticationRef: {name: rabbitmq}
`

func testCompanion(t *testing.T) {
	scenario.Together(t, map[string]func(*testing.T){
		"RabbitMQ twin":      testCompanionTwin,
		"own behavior":       testCompanionBehavior,
		"activation request": testCompanionPoke,
		"fallback and pause": testCompanionFallback,
		"scalingModifiers":   testCompanionWithFormula,
	})
}

func (w *workload) companion(metadata map[string]string) trigger {
	return trigger{kind: "external-push", metadata: merged(map[string]string{"scalerAddress": w.pair.Target(), "source": "scaledobject"}, metadata)}
}

// testCompanionTwin runs a plain object and its migrated twin on one queue.
func testCompanionTwin(t *testing.T) {
	broker, scalers := rabbittest.Start(t), ownPair(t)
	broker.SetLength(t, "jobs", 50)
	original := fmt.Sprintf(rabbitObjects, broker.URL())
	file, err := manifest.Parse("worker.yaml", []byte(original))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := migrate.Object(file.Objects[len(file.Objects)-1], migrate.Options{ScalerAddress: scalers.Target()}); err != nil {
		t.Fatal(err)
	}
	migrated, err := file.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	plain, twin := newWorkload(t, scalers, 0), newWorkload(t, scalers, 0)
	plainCounts, twinCounts := plain.Record(), twin.Record()
	for w, objects := range map[*workload]string{plain: original, twin: string(migrated)} {
		if err := env.cluster.Apply(t.Context(), w.Namespace, objects); err != nil {
			t.Fatal(err)
		}
	}
	settleAt(10, time.Minute, plain, twin)
	plain.Expect(plainCounts, 0, 1, 5, 9, 10)
	twin.Expect(twinCounts, 0, 1, 5, 9, 10)
	twin.awaitRecommendation(10)

	broker.SetLength(t, "jobs", 0)
	twin.Await(6, time.Minute)
	scalers.killBoth(t)
	settleAt(0, time.Minute, plain, twin)
	twin.Expect(twinCounts, 0, 1, 5, 9, 10, 8, 6, 4, 2, 1, 0)
	history := plainCounts.History()
	t.Logf("without the companion: %s", history)
	if history[len(history)-2].Replicas <= 2 { // under load, the HPA may take a step before KEDA's poll
		t.Errorf("KEDA alone followed the scale-down policy: %s", history)
	}
}

// testCompanionBehavior adds a sibling by an edit, which then stays below its threshold.
func testCompanionBehavior(t *testing.T) {
	w := newWorkload(t, env.pair, 0)
	companion := w.companion(map[string]string{
		"interval": "1", "cooldownPeriod": "5",
		"behavior": "scaleDown: {stabilizationWindowSeconds: 5, policies: [{type: Pods, value: 1, periodSeconds: 8}]}",
	})
	w.Queue("jobs", 25)
	w.apply(editable(companion, w.keda("jobs")))
	settleAt(5, time.Minute, w)
	r, mails := w.Record(), w.keda("mails")
	mails.metadata["activationListLength"] = "20"
	w.Queue("mails", 10)
	w.apply(editable(companion, w.keda("jobs"), mails))
	kedaSide{t, w.Namespace}.awaitWords(scenario.Worker, "s2-redis-mails is 10")
	w.Queue("jobs", 0)
	settleAt(0, time.Minute, w)
	w.Expect(r, 5, 4, 3, 2, 0)
}

// testCompanionPoke can pass only through the stream: KEDA's second poll is ten minutes away.
func testCompanionPoke(t *testing.T) {
	w := newWorkload(t, env.pair, 0)
	o := editable(w.keda("jobs"), w.companion(nil))
	o.polling = tenMinutes
	w.apply(o)
	scenario.Eventually(t, func() error { // the Active condition can stay Unknown after the first poll
		object, err := env.cluster.Dynamic.Resource(scaledObjects).Namespace(w.Namespace).Get(t.Context(), scenario.Worker, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if status, _ := object.Object["status"].(map[string]any); status["triggersActivity"] == nil {
			return fmt.Errorf("KEDA has not polled: %v", status)
		}
		return nil
	})
	r := w.Record()
	w.Queue("jobs", 1)
	scenario.Eventually(t, func() error { // a request that arrives before the stream is lost
		_, err := scenario.Post(t.Context(), fmt.Sprintf("http://%s/v1/poke/%s/%s", w.pair.HTTPAddr(0), w.Namespace, scenario.Worker))
		if err == nil && len(r.History()) == 1 {
			err = fmt.Errorf("not activated:\n%s", w.explain())
		}
		return err
	})
	w.Expect(r, 0, 1)
}

func testCompanionFallback(t *testing.T) {
	w := newWorkload(t, env.pair, 0)
	w.Queue("jobs", 15)
	o := polled(w.keda("jobs"))
	o.triggers = append(o.triggers, w.companion(nil))
	o.fields = map[string]any{"fallback": map[string]int{"failureThreshold": 3, "replicas": 2}}
	w.apply(o)
	settleAt(3, time.Minute, w)
	w.Do("SET", "jobs", "not a list")
	settleAt(2, time.Minute, w)
	w.pauseAt(0)
	settleAt(0, time.Minute, w)
}

func testCompanionWithFormula(t *testing.T) {
	w := newWorkload(t, env.pair, 0)
	w.Queue("jobs", 5)
	jobs := w.keda("jobs")
	jobs.fields = map[string]any{"name": "jobs"}
	o := editable(jobs, w.companion(nil))
	o.fields = map[string]any{"advanced": map[string]any{"scalingModifiers": map[string]string{"formula": "jobs * 2", "target": "5"}}}
	w.apply(o)
	settleAt(2, time.Minute, w)
	kedaSide{t, w.Namespace}.awaitWords(scenario.Worker, "does not apply with scalingModifiers")
}
