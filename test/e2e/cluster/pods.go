package cluster

import "context"

// portForwardCRD defines kwok's resource that says where a port-forward to a pod leads.
const portForwardCRD = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: portforwards.kwok.x-k8s.io}
spec:
  group: kwok.x-k8s.io
  names: {kind: PortForward, plural: portforwards}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema:
      openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
`

const podManifests = `apiVersion: v1
kind: Namespace
metadata: {name: {{.Namespace}}}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: PortForward
metadata: {name: dashpot-{{.Component}}-{{.Index}}}
spec:
  forwards:
  - ports: [8080]
    target: {address: "{{.Target.Addr}}", port: {{.Target.Port}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: dashpot-{{.Component}}-{{.Index}}
  labels:
    app.kubernetes.io/name: dashpot
    app.kubernetes.io/instance: dashpot
    app.kubernetes.io/component: {{.Component}}
spec:
  nodeName: {{.Node}}
  containers:
  - name: {{.Component}}
    image: {{.Component}}
    ports: [{name: http, containerPort: 8080}]
`

// CreatePods creates a pod with the chart's labels for each replica of the scaler or adapter
// component. A port-forward to the pod's port 8080 reaches the replica's HTTP port.
func (c *Cluster) CreatePods(ctx context.Context, namespace, component string, r *Replicas) error {
	for i := range r.Count() {
		err := c.ApplyTemplate(ctx, namespace, podManifests, map[string]any{
			"Namespace": namespace, "Component": component, "Index": i, "Node": NodeName, "Target": replicaAddr(i, r.httpPort),
		})
		if err != nil {
			return err
		}
	}
	return nil
}
