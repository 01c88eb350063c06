# Before migration: KEDA's redis-streams trigger. lagCount counts undelivered entries, so it
# can scale from zero. pendingEntriesCount counts delivered, unacknowledged entries, so it
# cannot.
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
  - type: redis-streams
    metadata:
      address: redis.shop:6379
      stream: jobs
      consumerGroup: workers
      lagCount: "10"
