# The HPA refers to the StabilizedMetric by name. Its own stabilization windows and rate
# limits are turned off, because Dashpot applies them. minReplicas: 0 requires Kubernetes 1.37
# or the HPAScaleToZero feature gate; otherwise set it to 1.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: worker
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: worker
  minReplicas: 0
  maxReplicas: 20
  metrics:
  - type: External
    external:
      metric:
        name: jobs
      target:
        type: AverageValue
        averageValue: "1"
  behavior:
    # The HPA ignores changes of up to 10%. If your cluster supports it, add
    # tolerance: "0" to both directions (docs/reference/compatibility.md).
    scaleUp:
      stabilizationWindowSeconds: 0
      selectPolicy: Max
      policies: [{type: Pods, value: 100000, periodSeconds: 1}]
    scaleDown:
      stabilizationWindowSeconds: 0
      selectPolicy: Max
      policies: [{type: Pods, value: 100000, periodSeconds: 1}]
