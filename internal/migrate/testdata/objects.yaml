# The order queue.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: orders
  namespace: shop
spec:
  scaleTargetRef: {name: orders}
  pollingInterval: 10   # seconds

  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          # Workers drain slowly.
          policies: [{type: Pods, value: 2, periodSeconds: 60}]
  triggers:
    - type: redis # the queue
      useCachedMetrics: true
      metadata:
        address: redis:6379
        enableTLS: "true"
        listName: orders
        metricName: leftover
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: mixed}
spec:
  scaleTargetRef: {name: mixed}
  minReplicaCount: 1
  triggers:
  - {type: kafka, metadata: {topic: events}}
  - {type: cpu, metricType: Utilization, metadata: {value: "60"}}
  - {type: redis, metadata: {addressFromEnv: REDIS, listName: events}}
  - {type: redis, metadata: {address: "redis:6379", listName: events}}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: web}
spec:
  scaleTargetRef: {name: web}
  minReplicaCount: 2
  triggers:
  - metricType: Utilization
    type: cpu
    metadata:
      value: "60"
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata: {name: cloud}
spec: {podIdentity: {provider: aws}}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: managed}
spec:
  scaleTargetRef: {name: managed}
  triggers:
  - type: prometheus
    authenticationRef: {name: cloud}
    metadata: {serverAddress: "https://prometheus.example", query: up, threshold: "1"}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledJob
metadata: {name: batch}
spec:
  jobTargetRef: {template: {spec: {containers: [{name: job, image: job}]}}}
  triggers:
  - {type: redis, metadata: {address: "redis.example:6379", listName: batch}}
