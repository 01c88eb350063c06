# KEDA alone. A list has only the waiting jobs.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: worker
spec:
  scaleTargetRef:
    name: worker
  maxReplicaCount: 50
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          policies: [{type: Percent, value: 25, periodSeconds: 60}]
  triggers:
  - type: redis
    metadata:
      address: redis.shop:6379
      listName: bull:jobs:wait
      listLength: "5"
