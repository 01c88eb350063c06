# With the companion trigger, the scale-down policy also applies on the way to zero.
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
  - type: external-push
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: scaledobject
