# A worker that may take up to 10 minutes to finish its jobs after SIGTERM.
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
      terminationGracePeriodSeconds: 600
      containers:
      - name: worker
        image: example.com/worker:1
