# One worker per 5 messages. Requires the chart values adapter.enabled and scalerHost.enabled,
# and this namespace in rbac.secretNamespaces.
apiVersion: dashpot.dev/v1alpha1
kind: StabilizedMetric
metadata:
  name: jobs
spec:
  triggers:
  - type: rabbitmq
    metadata:
      host: amqp://rabbitmq.shop:5672/
      queueName: jobs
      mode: QueueLength
      value: "5"
    secretRef:
      name: rabbitmq-auth
  cooldownPeriod: 300
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 120
      policies:
      - {type: Percent, value: 25, periodSeconds: 60}
