# ../redis-list/moved.yaml with mTLS between KEDA and Dashpot. Uses the same workload.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: worker
spec:
  scaleTargetRef:
    name: worker
  minReplicaCount: 0
  maxReplicaCount: 20
  triggers:
  - type: external-push
    authenticationRef:
      name: dashpot-client
    metadata:
      scalerAddress: dashpot-scaler.dashpot:9090 # must match a name in the server certificate
      source: redis
      address: redis.shop:6379
      listName: jobs
      listLength: "5"
