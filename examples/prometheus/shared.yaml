# A ScaledObject that uses a StabilizedMetric in its namespace, here
# ../native-prometheus/metric.yaml. The HPA behavior is the same as in stabilised.yaml.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: web
spec:
  scaleTargetRef:
    name: web
  minReplicaCount: 2
  maxReplicaCount: 40
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleUp:
          tolerance: "0"
          stabilizationWindowSeconds: 0
          selectPolicy: Max
          policies: [{type: Pods, value: 100000, periodSeconds: 1}]
        scaleDown:
          tolerance: "0"
          stabilizationWindowSeconds: 0
          selectPolicy: Max
          policies: [{type: Pods, value: 100000, periodSeconds: 1}]
  triggers:
  - type: external
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      metric: requests
