# keda.yaml migrated to Dashpot in pass-through mode: change type, and add scalerAddress and
# source. The HPA receives the same metric value. With external-push, activation does not wait
# for KEDA's next poll.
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
