# The highest of three recommendations applies: 4 workers during opening hours, one per 5
# pending orders, and 80% CPU utilization. CPU does not keep a workload active, so it scales
# to zero at night. The cpu trigger requires the chart value rbac.podMetrics=true; without it
# the trigger fails and blocks scale-down.
apiVersion: dashpot.dev/v1alpha1
kind: StabilizedMetric
metadata:
  name: orders
spec:
  triggers:
  - type: cron
    metadata:
      timezone: Europe/London
      start: 0 9 * * 1-5
      end: 0 17 * * 1-5
      desiredReplicas: "4"
  - type: metrics-api
    metadata:
      url: http://shop.shop:8080/stats
      valueLocation: orders.waiting
      targetValue: "5"
  - type: cpu
    metadata:
      metricType: Utilization
      value: "80"
  interval: 5
  cooldownPeriod: 600
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 300
      policies:
      - {type: Pods, value: 1, periodSeconds: 60}
