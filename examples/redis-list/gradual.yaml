# A plain KEDA ScaledObject with a scale-down policy. KEDA skips that policy when cooldownPeriod
# ends: dashpot lint reports this, and dashpot migrate fixes it.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: worker
spec:
  scaleTargetRef:
    name: worker
  minReplicaCount: 0
  maxReplicaCount: 20
  pollingInterval: 10
  cooldownPeriod: 30
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          stabilizationWindowSeconds: 45
          policies: [{type: Pods, value: 2, periodSeconds: 15}]
  triggers:
  - type: redis
    metadata:
      address: redis.shop:6379
      listName: jobs
      listLength: "5"
