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
        # The HPA ignores changes of up to 10%. If your cluster supports it, add
        # tolerance: "0" to both directions (docs/reference/compatibility.md).
        scaleUp:
          stabilizationWindowSeconds: 0
          selectPolicy: Max
          policies: [{type: Pods, value: 100000, periodSeconds: 1}]
        scaleDown:
          stabilizationWindowSeconds: 0
          selectPolicy: Max
          policies: [{type: Pods, value: 100000, periodSeconds: 1}]
  triggers:
  - type: external
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      metric: requests
