# A job queue source counts running jobs too, and activates the workload at once.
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
  - type: external-push
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: bullmq
      address: redis.shop:6379
      queueName: jobs
      jobsPerReplica: "5"
