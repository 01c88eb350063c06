# Stabilized mode: Dashpot keeps the highest recommendation of the last 5 minutes, also across
# restarts. The HPA's own windows and rate limits are turned off.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: web
spec:
  scaleTargetRef:
    name: web
  minReplicaCount: 2
  maxReplicaCount: 40
  advanced:
    horizontalPodAutoscalerConfig:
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
  triggers:
  - type: external
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: prometheus
      serverAddress: http://prometheus.monitoring:9090
      query: sum(rate(http_requests_total{app="web"}[2m]))
      threshold: "50"
      ignoreNullValues: "false"
      behavior: |
        scaleDown:
          stabilizationWindowSeconds: 300
