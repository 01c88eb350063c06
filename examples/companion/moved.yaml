# The RabbitMQ trigger stays as it is. The companion makes KEDA wait for the HPA's scale-down
# policy before it scales to zero.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: worker
spec:
  scaleTargetRef:
    name: worker
  cooldownPeriod: 60
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown:
          policies: [{type: Pods, value: 2, periodSeconds: 15}]
  triggers:
  - type: rabbitmq
    metadata: {queueName: jobs, mode: QueueLength, value: "5"}
    authenticationRef: {name: rabbitmq}
  - type: external-push
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: scaledobject
