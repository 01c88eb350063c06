//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/dashpot-project/dashpot/pkg/scaling"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// workload is a Deployment, a ScaledObject of the same name, and a Redis with their
// queue.
type workload struct {
	*scenario.Workload

	pair *pair
}

// object is the ScaledObject of a workload.
type object struct {
	min, max          int
	polling, cooldown int
	// behavior is the HPA's, as YAML; empty for the cluster's default.
	behavior string
	triggers []trigger
	// fields are added to the spec.
	fields map[string]any
}

type trigger struct {
	kind     string
	metadata map[string]string
	// fields are set next to type and metadata.
	fields map[string]any
}

func (t trigger) manifest() map[string]any {
	m := map[string]any{"type": t.kind, "metadata": t.metadata}
	maps.Copy(m, t.fields)
	return m
}

// transparent is the behavior of an HPA that passes counts on untouched.
var transparent = scaling.TransparentBehavior

// withoutTolerance removes the field that older HPAs and ScaledObjects reject.
func withoutTolerance(behavior string) string {
	return strings.ReplaceAll(behavior, `tolerance: "0"`, "")
}

// newWorkload makes a Deployment with a number of replicas and an empty queue.
func newWorkload(t *testing.T, p *pair, replicas int32) *workload {
	t.Helper()
	w := &workload{Workload: scenario.New(t, env.cluster, replicas), pair: p}
	w.Explain = w.explain
	t.Cleanup(func() { removeScaledObjects(t, w.Namespace) })
	return w
}

var scaledObjects = schema.GroupVersionResource{Group: "keda.sh", Version: "v1alpha1", Resource: "scaledobjects"}

// dashpot is a trigger of ours on a list of the workload's Redis.
func (w *workload) dashpot(list string, metadata map[string]string) trigger {
	all := map[string]string{
		"scalerAddress": w.pair.Target(), "source": "redis", "address": w.Redis.Addr(),
		"listName": list, "listLength": "5", "interval": "1",
	}
	for k, v := range metadata {
		all[k] = v
	}
	return trigger{kind: "external-push", metadata: all}
}

// keda is KEDA's own trigger on the same list.
func (w *workload) keda(list string) trigger {
	return trigger{kind: "redis", metadata: map[string]string{"address": w.Redis.Addr(), "listName": list, "listLength": "5"}}
}

// apply applies a ScaledObject.
func (w *workload) apply(o object) {
	w.T.Helper()
	spec := map[string]any{
		"scaleTargetRef":  map[string]any{"name": scenario.Worker},
		"minReplicaCount": o.min, "maxReplicaCount": o.max,
		"pollingInterval": o.polling, "cooldownPeriod": o.cooldown,
	}
	if env.cluster.Binaries.Oldest {
		o.behavior = withoutTolerance(o.behavior)
	}
	if o.behavior != "" {
		config := map[string]any{}
		if err := yaml.Unmarshal([]byte(o.behavior), &config); err != nil {
			w.T.Fatal(err)
		}
		spec["advanced"] = map[string]any{"horizontalPodAutoscalerConfig": config}
	}
	var triggers []any
	for _, t := range o.triggers {
		triggers = append(triggers, t.manifest())
	}
	spec["triggers"] = triggers
	maps.Copy(spec, o.fields)
	manifest, err := yaml.Marshal(map[string]any{
		"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject",
		"metadata": map[string]any{"name": scenario.Worker}, "spec": spec,
	})
	if err != nil {
		w.T.Fatal(err)
	}
	if err := env.cluster.Apply(w.T.Context(), w.Namespace, string(manifest)); err != nil {
		w.T.Fatal(err)
	}
}

// pauseAt has KEDA hold a replica count.
func (w *workload) pauseAt(replicas int) {
	w.T.Helper()
	patch := fmt.Appendf(nil, `{"metadata": {"annotations": {"autoscaling.keda.sh/paused-replicas": "%d"}}}`, replicas)
	if _, err := env.cluster.Dynamic.Resource(scaledObjects).Namespace(w.Namespace).Patch(w.T.Context(), scenario.Worker, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		w.T.Fatal(err)
	}
}

// explain asks both replicas why, for the log of a failed scenario.
func (w *workload) explain() string {
	var b strings.Builder
	for i := range 2 {
		answer, err := scenario.Get(context.WithoutCancel(w.T.Context()), fmt.Sprintf("http://%s/v1/policies/%s/%s", w.pair.HTTPAddr(i), w.Namespace, scenario.Worker))
		fmt.Fprintf(&b, "replica %d: %s %v\n", i, answer, err)
	}
	return b.String()
}

// awaitRecommendation waits for a new decision that recommends n replicas. It returns a time
// before that decision's sample was read, from which windows and cooldowns can be bounded
// however long requests are delayed.
func (w *workload) awaitRecommendation(n int32) time.Time {
	w.T.Helper()
	const interval = time.Second
	start := time.Now()
	scenario.Eventually(w.T, func() error {
		for i := range w.pair.Count() {
			var list struct {
				Policies []scaling.Explanation `json:"policies"`
			}
			body, err := scenario.Get(w.T.Context(), fmt.Sprintf("http://%s/v1/policies/%s/%s", w.pair.HTTPAddr(i), w.Namespace, scenario.Worker))
			if err != nil || json.Unmarshal([]byte(body), &list) != nil {
				continue
			}
			for _, d := range list.Policies {
				if d.RecordTime.After(start.Add(2*interval)) && d.Recommended == n {
					return nil
				}
			}
		}
		return fmt.Errorf("no new decision recommends %d replicas:\n%s", n, w.explain())
	})
	return start
}

// awaitFirstPoll waits until KEDA has polled an idle workload. The Active condition does not
// show that: it can stay Unknown until the second poll.
func (w *workload) awaitFirstPoll() {
	w.T.Helper()
	kedaSide{w.T, w.Namespace}.awaitKnown(scenario.Worker)
	scenario.Eventually(w.T, func() error {
		if w.scalerStarts() == 0 {
			return fmt.Errorf("KEDA has not started polling in %s", w.Namespace)
		}
		return nil
	})
	w.Steady(w.Record(), 5*time.Second, 0)
}
