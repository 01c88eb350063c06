# Scales on the waiting, running and due jobs of two BullMQ queues.
# The sources sidekiq, celery, rq and asynq take the same keys.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: worker
spec:
  scaleTargetRef:
    name: worker
  minReplicaCount: 0
  maxReplicaCount: 20
  triggers:
  - type: external-push
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: bullmq
      address: redis.shop:6379
      queueName: mail,reports
      jobsPerReplica: "10" # the worker's concurrency
      lookahead: 30s # the pod's startup time
