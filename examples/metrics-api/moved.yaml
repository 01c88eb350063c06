# keda.yaml migrated to Dashpot in pass-through mode: change type, and add scalerAddress and
# source. The HPA receives the same metric value. Dashpot reads the endpoint once per interval
# and pushes activation to KEDA.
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
      source: metrics-api
      url: http://shop.shop:8080/stats
      valueLocation: orders.waiting
      targetValue: "5"
