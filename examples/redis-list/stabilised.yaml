# Stabilized mode: Dashpot applies the trigger's behavior, keeps its state across restarts and
# rate-limits the scale-down to zero. The HPA's own windows and rate limits are turned off.
# KEDA's cooldownPeriod starts after the trigger's cooldownPeriod ends.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: worker
spec:
  scaleTargetRef:
    name: worker
  minReplicaCount: 0
  maxReplicaCount: 20
  pollingInterval: 30
  cooldownPeriod: 60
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
  - type: external-push
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: redis
      address: redis.shop:6379
      listName: jobs
      listLength: "5"
      cooldownPeriod: "300"
      behavior: |
        scaleUp:
          policies:
          - {type: Pods, value: 10, periodSeconds: 15}
        scaleDown:
          stabilizationWindowSeconds: 120
          policies:
          - {type: Percent, value: 25, periodSeconds: 60}
