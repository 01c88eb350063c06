---
# Source: dashpot/templates/scaler/service.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dashpot-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "dashpot"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
spec:
  maxUnavailable: 1
  # A pod that is not ready, for example while waiting for Redis, must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: "dashpot"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: scaler
---
# Source: dashpot/templates/scaler/rbac.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "dashpot-scaler"
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "dashpot"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
---
# Source: dashpot/templates/scaler/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: dashpot:dashpot-scaler
  labels:
    app.kubernetes.io/name: "dashpot"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
rules:
- apiGroups: [keda.sh]
  resources: [scaledobjects, scaledjobs]
  verbs: [list, watch]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
- apiGroups: [apps]
  resources: [deployments, statefulsets, replicasets]
  verbs: [list, watch]
# To resolve a trigger's authenticationRef. Its env entries refer to the workload's containers.
- apiGroups: [keda.sh]
  resources: [triggerauthentications, clustertriggerauthentications, scaledjobs]
  verbs: [get]
- apiGroups: [apps]
  resources: [deployments, statefulsets, replicasets]
  verbs: [get]
# For triggers that refer to a StabilizedMetric with the metric key.
- apiGroups: [dashpot.dev]
  resources: [stabilizedmetrics]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [events]
  verbs: [create, get, update]
# For companion triggers, which read the metrics that KEDA serves for their ScaledObject.
- apiGroups: [external.metrics.k8s.io]
  resources: ["*"]
  verbs: [list]
# For metrics-api triggers with aggregateFromKubeServiceEndpoints.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list]
# The UID of kube-system is the default for --instance.
- apiGroups: [""]
  resources: [namespaces]
  resourceNames: [kube-system]
  verbs: [get]
---
# Source: dashpot/templates/scaler/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: dashpot:dashpot-scaler
  labels:
    app.kubernetes.io/name: "dashpot"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: dashpot:dashpot-scaler
subjects:
- kind: ServiceAccount
  name: "dashpot-scaler"
  namespace: "dashpot"
---
# Source: dashpot/templates/scaler/service.yaml
# Headless: KEDA keeps one connection per address and spreads its calls over the addresses
# that DNS returns. A Service with an IP of its own would send them all to one pod.
apiVersion: v1
kind: Service
metadata:
  name: dashpot-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "dashpot"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "dashpot"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
  ports:
  - {name: grpc, port: 9090, targetPort: grpc}
  - {name: http, port: 8080, targetPort: http}
---
# Source: dashpot/templates/scaler/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dashpot-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "dashpot"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
spec:
  replicas: 2
  # Keep full capacity during a rollout: scaling stops while no pod is available.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  # KEDA re-resolves the Service at most every 30 s. It must find a new pod before the next
  # old one stops.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: "dashpot"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: scaler
  template:
    metadata:
      labels:
        app.kubernetes.io/name: "dashpot"
        app.kubernetes.io/instance: "dashpot"
        app.kubernetes.io/component: scaler
    spec:
      serviceAccountName: "dashpot-scaler"
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: scaler
        image: "ghcr.io/dashpot-project/scaler:0.1.0"
        imagePullPolicy: IfNotPresent
        args:
        - --grpc-address=:9090
        - --http-address=:8080
        - --observe=on
        - --keda-namespace=keda
        - --max-policies=30000
        - --max-streams=10000
        - --log-level=info
        - --log-format=json
        env:
        - name: DASHPOT_REDIS_URL
          value: "redis://redis.shop:6379"
        ports:
        - {name: grpc, containerPort: 9090}
        - {name: http, containerPort: 8080}
        livenessProbe:
          httpGet: {path: /healthz, port: http}
          periodSeconds: 10
          timeoutSeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: http}
          periodSeconds: 5
          timeoutSeconds: 5
        # Keep serving until the pod is removed from the Service endpoints.
        lifecycle:
          preStop: {sleep: {seconds: 5}}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 50m
            memory: 64Mi
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: "dashpot"
            app.kubernetes.io/instance: "dashpot"
            app.kubernetes.io/component: scaler
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: "dashpot"
            app.kubernetes.io/instance: "dashpot"
            app.kubernetes.io/component: scaler
---
# NOTES
# The scaler is at dashpot-scaler.dashpot:9090.
#
# This example scales the Deployment "worker" to one pod per 5 items in the Redis list "jobs":
#
#   apiVersion: keda.sh/v1alpha1
#   kind: ScaledObject
#   metadata:
#     name: worker
#     namespace: shop
#   spec:
#     scaleTargetRef: {name: worker}
#     minReplicaCount: 0
#     maxReplicaCount: 20
#     cooldownPeriod: 60
#     advanced:
#       horizontalPodAutoscalerConfig:
#         behavior: # no HPA stabilization: Dashpot applies the trigger's behavior
#           scaleUp:
#             stabilizationWindowSeconds: 0
#             policies: [{type: Pods, value: 100000, periodSeconds: 1}]
#           scaleDown:
#             stabilizationWindowSeconds: 0
#             policies: [{type: Pods, value: 100000, periodSeconds: 1}]
#     triggers:
#     - type: external-push
#       metadata:
#         scalerAddress: dashpot-scaler.dashpot:9090
#         source: redis
#         address: redis.shop:6379
#         listName: jobs
#         listLength: "5"
#         cooldownPeriod: "300"
#         behavior: |
#           scaleDown:
#             stabilizationWindowSeconds: 120
#             policies:
#             - {type: Percent, value: 25, periodSeconds: 60}
#
# The HPA ignores changes of up to 10% of the current replicas. To remove that limit, add
# tolerance: "0" to its scaleUp and scaleDown, if your KEDA version lists the field:
#
#   kubectl explain scaledobject.spec.advanced.horizontalPodAutoscalerConfig.behavior.scaleUp
#
# Dashpot cannot read Secrets. To take source credentials from a TriggerAuthentication or a
# StabilizedMetric's secretRef, add the Secret's namespace to rbac.secretNamespaces.
