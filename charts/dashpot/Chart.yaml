apiVersion: v2
name: dashpot
description: Stabilization windows, scaling policies and rate-limited scale to zero for KEDA and HPAs, with state that survives restarts
type: application
version: 0.1.0
appVersion: "0.1.0"
# The pods use the preStop sleep action, which is enabled by default since 1.30.
kubeVersion: ">=1.30.0-0"
home: https://github.com/dashpot-project/dashpot
sources:
- https://github.com/dashpot-project/dashpot
keywords: [autoscaling, hpa, keda, external-scaler, external-metrics]
