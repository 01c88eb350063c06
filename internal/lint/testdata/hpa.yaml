apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  minReplicas: 0
  maxReplicas: 5
  behavior: # want hpa-not-transparent: stabilizationWindowSeconds is 300
    scaleUp: {policies: [{type: Percent, value: 100, periodSeconds: 15}]} # want cannot-activate: percentage of 0
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}
  - {type: External, external: {metric: {name: jobs}, target: {type: Value, value: 1}}} # want invalid-value: AverageValue
---
kind: StabilizedMetric
metadata: {name: jobs}
spec:
  behavior: {}
  triggers:
  - type: prometheus
    secretRef: {name: token}
    metadata:
      serverAddress: https://p.example
      authModes: bearer
      query: up
      threshold: "1"
      activationTreshold: "1" # want unknown-key: activationThreshold
---
kind: ScaledObject
metadata: {name: second}
spec:
  scaleTargetRef: {name: web} # want shared-target: HorizontalPodAutoscaler web
  triggers: [{type: kafka, metadata: {}}]
---
kind: ScaledObject
metadata: {name: adopts-the-hpa}
spec:
  scaleTargetRef: {name: web}
  advanced: {horizontalPodAutoscalerConfig: {name: web}}
  triggers: [{type: kafka, metadata: {}}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: elsewhere, namespace: other}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  maxReplicas: 5
  behavior: {scaleDown: {stabilizationWindowSeconds: 7200}} # want invalid-value: 0 to 3600
---
kind: VerticalPodAutoscaler
spec:
  targetRef: {kind: Deployment, name: web} # want vpa-conflict: cpu requests
---
kind: VerticalPodAutoscaler
spec:
  targetRef: {kind: Deployment, name: web}
  resourcePolicy: {containerPolicies: [{containerName: "*", controlledResources: [memory]}]}
---
kind: VerticalPodAutoscaler
spec:
  targetRef: {kind: Deployment, name: web}
  updatePolicy: {updateMode: "Off"}
