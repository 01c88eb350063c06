# Example workload. Any resource with a scale subresource works.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
  labels: {app: worker}
spec:
  replicas: 0 # omit this in your own manifest, or every apply scales it to zero
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker}
    spec:
      containers:
      - name: worker
        image: example.com/worker:1
