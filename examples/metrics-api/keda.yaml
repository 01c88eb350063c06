# Before migration: KEDA's metrics-api trigger reads pending orders from a JSON endpoint.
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
  - type: metrics-api
    metadata:
      url: http://shop.shop:8080/stats
      valueLocation: orders.waiting
      targetValue: "5"
