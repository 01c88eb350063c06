# moved.yaml for a Redis with a password. The trigger keeps its authenticationRef. Dashpot
# reads the Secret itself, so add this namespace to the chart value rbac.secretNamespaces.
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: redis-auth
spec:
  secretTargetRef:
  - {parameter: password, name: redis-auth, key: password}
---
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
    authenticationRef:
      name: redis-auth
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090
      source: redis
      address: redis.shop:6379
      listName: jobs
      listLength: "5"
