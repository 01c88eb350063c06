# replicas is omitted and defaults to 1. Do not start at 0: an HPA scales up from zero only if
# it scaled the workload to zero itself.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
  labels: {app: worker}
spec:
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      containers:
      - name: worker
        image: example.com/worker:1
---
apiVersion: v1
kind: Secret
metadata:
  name: rabbitmq-auth
stringData:
  username: worker
  password: change-me
