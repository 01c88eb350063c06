# Shadow mode previews a behavior: Dashpot reports the desired replicas it would choose, but
# still sends the raw metric value to the HPA.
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
  cooldownPeriod: 300
  triggers:
  - type: external-push
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: redis
      address: redis.shop:6379
      listName: jobs
      listLength: "5"
      shadow: "true"
      cooldownPeriod: "300"
      behavior: |
        scaleUp:
          policies:
          - {type: Pods, value: 10, periodSeconds: 15}
        scaleDown:
          stabilizationWindowSeconds: 120
          policies:
          - {type: Percent, value: 25, periodSeconds: 60}
