# One replica per 50 requests per second, averaged over two minutes. Dashpot keeps the highest
# recommendation of the last 5 minutes, also across restarts.
apiVersion: dashpot.dev/v1alpha1
kind: StabilizedMetric
metadata:
  name: requests
spec:
  triggers:
  - type: prometheus
    metadata:
      serverAddress: http://prometheus.monitoring:9090
      query: sum(rate(http_requests_total{app="web"}[2m]))
      threshold: "50"
      ignoreNullValues: "false"   # treat an empty result as an error, not as 0
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 300
