# Before migration: KEDA's cron trigger runs 4 workers during opening hours.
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
  - type: cron
    metadata:
      timezone: Europe/London
      start: 0 9 * * 1-5
      end: 0 17 * * 1-5
      desiredReplicas: "4"
