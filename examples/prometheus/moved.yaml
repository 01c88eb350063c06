# keda.yaml migrated to Dashpot in pass-through mode: change type, and add scalerAddress and
# source. The HPA receives the same metric value.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: web
spec:
  scaleTargetRef:
    name: web
  minReplicaCount: 2
  maxReplicaCount: 40
  triggers:
  - type: external
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: prometheus
      serverAddress: http://prometheus.monitoring:9090
      query: sum(rate(http_requests_total{app="web"}[2m]))
      threshold: "50"
      ignoreNullValues: "false"
