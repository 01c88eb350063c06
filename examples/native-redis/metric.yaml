# One worker per 5 jobs. Dashpot scales down by 25% per minute to 1 replica, and to zero once
# the list has been empty for 5 minutes.
apiVersion: dashpot.dev/v1alpha1
kind: StabilizedMetric
metadata:
  name: jobs
spec:
  triggers:
  - type: redis
    metadata:
      address: redis.shop:6379
      listName: jobs
      listLength: "5"
    secretRef:
      name: redis-auth      # a Secret with the key "password"
  cooldownPeriod: 300
  behavior:
    scaleUp:
      policies:
      - {type: Pods, value: 10, periodSeconds: 15}
    scaleDown:
      stabilizationWindowSeconds: 120
      policies:
      - {type: Percent, value: 25, periodSeconds: 60}
