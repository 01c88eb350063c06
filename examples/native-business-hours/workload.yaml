# The HPA manages replicas. The cpu trigger requires a CPU request.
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
        resources:
          requests: {cpu: 500m}
