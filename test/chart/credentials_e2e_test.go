//go:build e2e

package chart

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dashpot-project/dashpot/test/e2e/cluster"
	"github.com/dashpot-project/dashpot/test/e2e/cluster/scenario"
)

// addressEnv makes the scaler read both the workload and a ConfigMap to find the queue.
const addressEnv = `env: [{name: QUEUE, valueFrom: {configMapKeyRef: {name: queue, key: address}}}]`

// authObjects includes a ScaledJob "endpoints", which only makes the scaler list
// EndpointSlices: its Service does not exist.
const authObjects = `
apiVersion: v1
kind: ConfigMap
metadata: {name: queue}
data: {address: %[1]q}
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata: {name: queue}
spec: {env: [{parameter: address, name: QUEUE}]}
---
apiVersion: keda.sh/v1alpha1
kind: ClusterTriggerAuthentication
metadata: {name: queue}
spec: {env: [{parameter: address, name: QUEUE}]}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledJob
metadata: {name: auth-job, labels: {test: auth}}
spec:
  pollingInterval: 2
  maxReplicaCount: 1
  jobTargetRef: {template: {spec: {containers: [{name: worker, image: worker, ` + addressEnv + `}]}}}
  triggers:
  - type: external
    authenticationRef: {name: queue, kind: ClusterTriggerAuthentication}
    metadata: {scalerAddress: %[2]q, source: redis, listName: auth}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledJob
metadata: {name: endpoints}
spec:
  pollingInterval: 5
  jobTargetRef: {template: {spec: {containers: [{name: worker, image: worker}]}}}
  triggers:
  - type: external
    metadata: {scalerAddress: %[2]q, source: metrics-api, ` + endpointsMetadata + `}
`

const endpointsMetadata = `url: "http://stats.invalid", valueLocation: jobs, targetValue: "5", aggregateFromKubeServiceEndpoints: "true"`

const authScaledObject = `---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: %[2]s, labels: {test: auth}}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: %[1]s, name: %[2]s}
  pollingInterval: 2
  triggers:
  - type: external
    authenticationRef: {name: queue}
    metadata: {scalerAddress: %[3]q, source: redis, listName: auth}
  - type: external # uses the permission on external metrics
    metadata: {scalerAddress: %[3]q, source: scaledobject, shadow: "true"}
`

// testTriggerAuthentication activates each kind of workload from a queue whose address is
// available only through an authenticationRef.
func testTriggerAuthentication(t *testing.T, w *scenario.Workload, scaler string) {
	w.Queue("auth", 1)
	manifest := fmt.Sprintf(authObjects, w.Redis.Addr(), scaler)
	for _, kind := range []string{"Deployment", "StatefulSet", "ReplicaSet"} {
		name := "auth-" + strings.ToLower(kind)
		workload := fmt.Sprintf(targetObject, "apps/v1", kind, name, "{matchLabels: {app: "+name+"}}", cluster.NodeName)
		manifest += "---" + strings.Replace(workload, "image: worker", "image: worker, "+addressEnv, 1) +
			fmt.Sprintf(authScaledObject, kind, name, scaler)
	}
	if _, err := kubectl(t, manifest, "apply", "--namespace="+w.Namespace, "--filename=-"); err != nil {
		t.Fatal(err)
	}
	if _, err := kubectl(t, "", "wait", "scaledobjects,scaledjobs", "--namespace="+w.Namespace, "--selector=test=auth", "--for=condition=Active", "--timeout=2m"); err != nil {
		t.Error(err)
	}
}
