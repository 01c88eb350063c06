---
# Source: dashpot/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dashpot-damper-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "damper"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: scaler
  policyTypes: ["Ingress","Egress"]
  ingress:
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: "autoscaling"}
    ports:
    - {port: grpc}
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
    ports:
    - {port: http}
  egress:
  - to:
    - namespaceSelector: {}
---
# Source: dashpot/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: dashpot-damper-adapter
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "damper"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: adapter
  policyTypes: ["Ingress","Egress"]
  ingress:
  # A pod selector cannot match the API server. The adapter authenticates every request.
  - ports:
    - {port: https}
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
    ports:
    - {port: http}
  egress:
  - to:
    - namespaceSelector: {}
---
# Source: dashpot/templates/scaler/service.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dashpot-damper-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  maxUnavailable: 50%
  # A pod that is not ready, for example while waiting for Redis, must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: "damper"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: scaler
---
# Source: dashpot/templates/scaler/rbac.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "scaling"
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
  annotations:
    example.com/role: scaler
---
# Source: dashpot/templates/monitoring/dashboard.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: dashpot-damper-dashboard
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
    dashboards: "yes"
    grafana_dashboard: "1"
data:
  dashpot.json: |
    (dashboards/dashpot.json)
---
# Source: dashpot/templates/scaler/delegates.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: dashpot-damper-scaler-delegates
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
data:
  delegates.yaml: |
    delegates:
    -
      caFile: /etc/cloud/ca.crt
      groupVersion: external.metrics.k8s.io/v1beta1
      name: cloud
      url: https://cloud-adapter.cloud:443
---
# Source: dashpot/templates/adapter/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: dashpot:dashpot-damper-adapter
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
rules:
- apiGroups: [dashpot.dev]
  resources: [stabilizedmetrics]
  verbs: [get, list, watch]
- apiGroups: [dashpot.dev]
  resources: [stabilizedmetrics/status]
  verbs: [patch]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [list, watch]
- apiGroups: [apps]
  resources: [deployments, statefulsets, replicasets]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [events]
  verbs: [create, get, update]
# For metrics-api triggers with aggregateFromKubeServiceEndpoints.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list]
# The UID of kube-system is the default for --instance.
- apiGroups: [""]
  resources: [namespaces]
  resourceNames: [kube-system]
  verbs: [get]
# cpu and memory triggers need pods, pod metrics and the scale target's selector.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [list]
- apiGroups: ["*"]
  resources: ["*/scale"]
  verbs: [get]
---
# Source: dashpot/templates/adapter/rbac.yaml
# For clusters that removed this permission from the HPA controller's default role.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: dashpot:dashpot-damper-adapter-metrics-reader
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
rules:
- apiGroups: [external.dashpot.dev]
  resources: ["*"]
  verbs: [get, list, watch]
---
# Source: dashpot/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: dashpot:dashpot-damper-edit
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [dashpot.dev]
  resources: [stabilizedmetrics]
  verbs: ["create","update","patch","delete","deletecollection"]
---
# Source: dashpot/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: dashpot:dashpot-damper-view
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
    rbac.authorization.k8s.io/aggregate-to-view: "true"
rules:
- apiGroups: [dashpot.dev]
  resources: [stabilizedmetrics]
  verbs: ["get","list","watch"]
---
# Source: dashpot/templates/scaler/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: dashpot:dashpot-damper-scaler
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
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
# cpu and memory triggers need pods, pod metrics and the scale target's selector.
- apiGroups: [""]
  resources: [pods]
  verbs: [list, watch]
- apiGroups: [metrics.k8s.io]
  resources: [pods]
  verbs: [list]
- apiGroups: ["*"]
  resources: ["*/scale"]
  verbs: [get]
# Delegates authorize Dashpot's requests against this rule.
- apiGroups: ["external.metrics.k8s.io"]
  resources: ["*"]
  verbs: [get, list]
---
# Source: dashpot/templates/adapter/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: dashpot:dashpot-damper-adapter
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: dashpot:dashpot-damper-adapter
subjects:
- kind: ServiceAccount
  name: "adapting"
  namespace: "dashpot"
---
# Source: dashpot/templates/adapter/rbac.yaml
# Delegated authentication and authorization.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: dashpot:dashpot-damper-adapter-auth-delegator
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: "adapting"
  namespace: "dashpot"
---
# Source: dashpot/templates/adapter/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: dashpot:dashpot-damper-adapter-hpa-controller
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: dashpot:dashpot-damper-adapter-metrics-reader
subjects:
- kind: ServiceAccount
  name: horizontal-pod-autoscaler
  namespace: kube-system
---
# Source: dashpot/templates/scaler/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: dashpot:dashpot-damper-scaler
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: dashpot:dashpot-damper-scaler
subjects:
- kind: ServiceAccount
  name: "scaling"
  namespace: "dashpot"
---
# Source: dashpot/templates/adapter/rbac.yaml
# Leader election: one pod writes statuses and Events.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dashpot-damper-adapter
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [dashpot-damper-adapter]
  verbs: [get, update]
---
# Source: dashpot/templates/rbac.yaml
# Credentials that triggers refer to.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dashpot:dashpot-damper-adapter-secret-reader
  namespace: "shop"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
---
# Source: dashpot/templates/rbac.yaml
# Credentials that triggers refer to.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dashpot:dashpot-damper-adapter-secret-reader
  namespace: "mail"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
---
# Source: dashpot/templates/rbac.yaml
# Credentials that triggers refer to.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dashpot:dashpot-damper-scaler-secret-reader
  namespace: "shop"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
rules:
- apiGroups: [""]
  resources: [secrets, configmaps]
  verbs: [get]
---
# Source: dashpot/templates/rbac.yaml
# Credentials that triggers refer to.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dashpot:dashpot-damper-scaler-secret-reader
  namespace: "mail"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
rules:
- apiGroups: [""]
  resources: [secrets, configmaps]
  verbs: [get]
---
# Source: dashpot/templates/adapter/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dashpot-damper-adapter
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dashpot-damper-adapter
subjects:
- kind: ServiceAccount
  name: "adapting"
  namespace: "dashpot"
---
# Source: dashpot/templates/adapter/rbac.yaml
# Read the CA that verifies the API server's client certificate.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dashpot:dashpot-damper-adapter-auth-reader
  namespace: kube-system
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: extension-apiserver-authentication-reader
subjects:
- kind: ServiceAccount
  name: "adapting"
  namespace: "dashpot"
---
# Source: dashpot/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dashpot:dashpot-damper-adapter-secret-reader
  namespace: "shop"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dashpot:dashpot-damper-adapter-secret-reader
subjects:
- kind: ServiceAccount
  name: "adapting"
  namespace: "dashpot"
---
# Source: dashpot/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dashpot:dashpot-damper-adapter-secret-reader
  namespace: "mail"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dashpot:dashpot-damper-adapter-secret-reader
subjects:
- kind: ServiceAccount
  name: "adapting"
  namespace: "dashpot"
---
# Source: dashpot/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dashpot:dashpot-damper-scaler-secret-reader
  namespace: "shop"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dashpot:dashpot-damper-scaler-secret-reader
subjects:
- kind: ServiceAccount
  name: "scaling"
  namespace: "dashpot"
---
# Source: dashpot/templates/rbac.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dashpot:dashpot-damper-scaler-secret-reader
  namespace: "mail"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: rbac
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dashpot:dashpot-damper-scaler-secret-reader
subjects:
- kind: ServiceAccount
  name: "scaling"
  namespace: "dashpot"
---
# Source: dashpot/templates/adapter/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: dashpot-damper-adapter
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  selector:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
  ports:
  - {name: https, port: 443, targetPort: https}
  - {name: http, port: 8080, targetPort: http}
---
# Source: dashpot/templates/scaler/service.yaml
# Headless: KEDA keeps one connection per address and spreads its calls over the addresses
# that DNS returns. A Service with an IP of its own would send them all to one pod.
apiVersion: v1
kind: Service
metadata:
  name: dashpot-damper-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
  ports:
  - {name: grpc, port: 9090, targetPort: grpc}
  - {name: http, port: 8080, targetPort: http}
---
# Source: dashpot/templates/adapter/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dashpot-damper-adapter
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  replicas: 3
  strategy:
    # A new pod may need the host ports of an old one.
    rollingUpdate: {maxSurge: 1, maxUnavailable: 1}
  selector:
    matchLabels:
      app.kubernetes.io/name: "damper"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: adapter
  template:
    metadata:
      labels:
        app.kubernetes.io/name: "damper"
        app.kubernetes.io/instance: "dashpot"
        app.kubernetes.io/component: adapter
        team: platform
        mesh: "off"
      annotations:
        example.com/note: adapter
    spec:
      serviceAccountName: "adapting"
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      imagePullSecrets:
        - name: registry
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: adapter
        image: "registry.example/adapter:1.2.3"
        imagePullPolicy: Always
        args:
        - --https-address=:16443
        - --http-address=:18080
        # On the host network, every process on the node would count as a local client.
        - --decisions=off
        - --tls-cert=/etc/dashpot/tls/tls.crt
        - --tls-key=/etc/dashpot/tls/tls.key
        - --tls-min-version=1.2
        - --http-tls
        - --api-group=external.dashpot.dev
        - --lease-name=dashpot-damper-adapter
        - --max-policies=20000
        - --log-level=warn
        - --log-format=json
        - "--instance=blue"
        - --watch-namespace=shop
        - --watch-namespace=mail
        - --redis-timeout=200ms
        - --redis-connect-timeout=5s
        - --redis-tls-ca=/etc/dashpot/redis-tls/ca.crt
        - --redis-tls-cert=/etc/dashpot/redis-tls/tls.crt
        - --redis-tls-key=/etc/dashpot/redis-tls/tls.key
        - "--redis-tls-server-name=redis.example"
        - --history=0
        - --history-max-mib=128
        - --source-timeout=10s
        - --source-max-response-bytes=134217728
        - --source-max-connections=8
        - --kubeconfig=/etc/adapter/kubeconfig
        env:
        # Namespace of the leader election Lease.
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - name: DASHPOT_REDIS_URL
          valueFrom:
            secretKeyRef:
              name: "dashpot-redis"
              key: "redis-url"
        - name: GODEBUG
          value: http2client=1
        ports:
        - {name: https, containerPort: 16443}
        - {name: http, containerPort: 18080}
        livenessProbe:
          httpGet: {path: /healthz, port: http, scheme: HTTPS}
          periodSeconds: 10
          timeoutSeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: http, scheme: HTTPS}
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
            memory: 512Mi
          requests:
            cpu: "1"
            memory: 512Mi
        volumeMounts:
        - {name: dashpot-redis-tls, mountPath: /etc/dashpot/redis-tls, readOnly: true}
        - {name: tls, mountPath: /etc/dashpot/tls, readOnly: true}
        - mountPath: /etc/adapter
          name: files
          readOnly: true
      volumes:
      - name: dashpot-redis-tls
        secret: {secretName: "redis-tls"}
      - name: tls
        secret: {secretName: "dashpot-damper-adapter-cert"}
      - name: files
        secret:
          secretName: adapter
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: "damper"
            app.kubernetes.io/instance: "dashpot"
            app.kubernetes.io/component: adapter
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: "damper"
            app.kubernetes.io/instance: "dashpot"
            app.kubernetes.io/component: adapter
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - effect: NoSchedule
          key: dedicated
          operator: Exists
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: example.com/spot
                operator: DoesNotExist
      priorityClassName: "system-cluster-critical"
---
# Source: dashpot/templates/scaler/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dashpot-damper-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  replicas: 3
  # Keep full capacity during a rollout: scaling stops while no pod is available.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  # KEDA re-resolves the Service at most every 30 s. It must find a new pod before the next
  # old one stops.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: "damper"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: scaler
  template:
    metadata:
      labels:
        app.kubernetes.io/name: "damper"
        app.kubernetes.io/instance: "dashpot"
        app.kubernetes.io/component: scaler
        team: platform
        mesh: "off"
      annotations:
        # Restart on change: the file is read only at startup.
        checksum/delegates: b5cfc991028febb75a3837430d7b3f7403cd15e0c7b4f004e9c4dc95ca83dabc
        example.com/note: scaler
    spec:
      serviceAccountName: "scaling"
      imagePullSecrets:
        - name: registry
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: scaler
        image: "registry.example/scaler:1.2.3"
        imagePullPolicy: Always
        args:
        - --grpc-address=:9090
        - --http-address=:8080
        - --observe=on
        - --keda-namespace=autoscaling
        - --tls-cert=/etc/dashpot/tls/tls.crt
        - --tls-key=/etc/dashpot/tls/tls.key
        - --tls-client-ca=/etc/dashpot/tls/ca.crt
        - --tls-min-version=1.2
        - --http-tls
        - --max-policies=20000
        - --max-streams=10000
        - --log-level=warn
        - --log-format=json
        - "--instance=blue"
        - --watch-namespace=shop
        - --watch-namespace=mail
        - --redis-timeout=200ms
        - --redis-connect-timeout=5s
        - --redis-tls-ca=/etc/dashpot/redis-tls/ca.crt
        - --redis-tls-cert=/etc/dashpot/redis-tls/tls.crt
        - --redis-tls-key=/etc/dashpot/redis-tls/tls.key
        - "--redis-tls-server-name=redis.example"
        - --history=0
        - --history-max-mib=128
        - --source-timeout=10s
        - --source-max-response-bytes=134217728
        - --source-max-connections=8
        - --delegates-file=/etc/dashpot/delegates/delegates.yaml
        - --max-per-namespace=500
        - --deny-address=10.0.0.0/8
        env:
        - name: DASHPOT_REDIS_URL
          valueFrom:
            secretKeyRef:
              name: "dashpot-redis"
              key: "redis-url"
        - name: SSL_CERT_FILE
          value: /etc/scaler/ca.crt
        ports:
        - {name: grpc, containerPort: 9090}
        - {name: http, containerPort: 8080}
        livenessProbe:
          httpGet: {path: /healthz, port: http, scheme: HTTPS}
          periodSeconds: 10
          timeoutSeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: http, scheme: HTTPS}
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
            cpu: "1"
            memory: 512Mi
        volumeMounts:
        - {name: dashpot-redis-tls, mountPath: /etc/dashpot/redis-tls, readOnly: true}
        - {name: tls, mountPath: /etc/dashpot/tls, readOnly: true}
        - {name: delegates, mountPath: /etc/dashpot/delegates, readOnly: true}
        - mountPath: /etc/scaler
          name: files
          readOnly: true
      volumes:
      - name: dashpot-redis-tls
        secret: {secretName: "redis-tls"}
      - name: tls
        secret: {secretName: "scaler-tls"}
      - name: delegates
        configMap: {name: dashpot-damper-scaler-delegates}
      - name: files
        secret:
          secretName: scaler
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: scaler
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - effect: NoSchedule
          key: dedicated
          operator: Exists
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: scaler
            topologyKey: kubernetes.io/hostname
      priorityClassName: "system-cluster-critical"
---
# Source: dashpot/templates/adapter/apiservice.yaml
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1beta1.external.dashpot.dev
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
  annotations:
    cert-manager.io/inject-ca-from: dashpot/dashpot-damper-adapter
spec:
  group: external.dashpot.dev
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 100
  service:
    name: dashpot-damper-adapter
    namespace: "dashpot"
    port: 443
---
# Source: dashpot/templates/adapter/certificate.yaml
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: dashpot-damper-adapter
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  secretName: dashpot-damper-adapter-cert
  dnsNames: ["dashpot-damper-adapter.dashpot.svc","dashpot-damper-adapter.dashpot"]
  duration: 48h
  renewBefore: 12h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [server auth, digital signature]
  issuerRef:
    group: cert-manager.io
    kind: ClusterIssuer
    name: company
---
# Source: dashpot/templates/monitoring/rules.yaml
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: dashpot-damper
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  groups:
  - name: dashpot
    rules:
    - alert: DashpotScalerAbsent
      expr: absent(dashpot_serving{job="dashpot-damper-scaler", namespace="dashpot"} == 1)
      for: 5m
      # absent() keeps the labels of a plain selector only, and alerts are routed by them.
      labels: {severity: critical, job: "dashpot-damper-scaler", namespace: "dashpot"}
      annotations:
        summary: No Dashpot scaler pod is serving requests.
        description: ScaledObjects with a Dashpot trigger cannot scale up on any external metric, and KEDA may scale them to zero after its cooldownPeriod. Check the pods' logs and /readyz.
    - alert: DashpotAdapterAbsent
      expr: absent(dashpot_serving{job="dashpot-damper-adapter", namespace="dashpot"} == 1)
      for: 5m
      # absent() keeps the labels of a plain selector only, and alerts are routed by them.
      labels: {severity: critical, job: "dashpot-damper-adapter", namespace: "dashpot"}
      annotations:
        summary: No Dashpot adapter pod is serving requests.
        description: HPAs cannot read external metrics. Check the pods' logs and /readyz.
    # Each pod exports its last decision for 10 minutes, so these alerts can take that long
    # to resolve.
    - alert: DashpotPolicyFailing
      expr: max by (namespace, kind, name, record) (dashpot_policy_failing) == 1
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} receives errors from Dashpot instead of metric values.'
        description: For the cause, run dashpot explain NAME -n NAMESPACE, or check the object's Events.
    - alert: DashpotPolicyHeld
      expr: max by (namespace, kind, name, record) (dashpot_policy_held) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has its replica count held because of a failure.'
        description: For the cause, run dashpot explain NAME -n NAMESPACE, or check the object's Events.
    - alert: DashpotStoreAway
      expr: max by (job) (dashpot_degraded_policies{dependency="store"}) > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.job }} cannot use its Redis state store ({{ $value }} policies affected).'
        description: Triggers with a behavior do not scale down. Check Redis and the Dashpot logs.
    - alert: DashpotAPIServerUnavailable
      expr: max by (job) (dashpot_degraded_policies{dependency="api_server"}) > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ $labels.job }} cannot reach the Kubernetes API server ({{ $value }} policies affected).'
        description: Triggers with a behavior do not scale down. Check the API server and any NetworkPolicy that limits Dashpot's egress.
    - alert: DashpotSlow
      expr: histogram_quantile(0.99, sum by (job, le) (rate(dashpot_rpc_duration_seconds_bucket{method=~".*/(IsActive|GetMetrics|GetMetricSpec)"}[5m]))) > 1
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: 'The p99 latency of KEDA requests to {{ $labels.job }} is above 1 second.'
        description: Check source latency, Redis latency and CPU throttling of the Dashpot pods.
    - alert: DashpotDelegateFailing
      expr: sum by (job, delegate) (rate(dashpot_metric_request_duration_seconds_count{delegate!="",code=~"5.."}[5m])) / sum by (job, delegate) (rate(dashpot_metric_request_duration_seconds_count{delegate!=""}[5m])) > 0.5
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: 'More than half of the requests from {{ $labels.job }} to delegate {{ $labels.delegate }} fail.'
        description: HPAs cannot read that adapter's metrics. Check its pods and its entry in adapter.delegates.
---
# Source: dashpot/templates/monitoring/servicemonitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: dashpot-damper-scaler
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: scaler
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "damper"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: scaler
  endpoints:
  - port: http
    scheme: https
    tlsConfig:
      insecureSkipVerify: true
    interval: 10s
    # Keep the scaled object's namespace label instead of the Dashpot pod's.
    honorLabels: true
---
# Source: dashpot/templates/monitoring/servicemonitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: dashpot-damper-adapter
  namespace: "dashpot"
  labels:
    app.kubernetes.io/name: "damper"
    app.kubernetes.io/instance: "dashpot"
    app.kubernetes.io/component: adapter
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: dashpot-0.1.0
    team: platform
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "damper"
      app.kubernetes.io/instance: "dashpot"
      app.kubernetes.io/component: adapter
  endpoints:
  - port: http
    scheme: https
    tlsConfig:
      insecureSkipVerify: true
    interval: 10s
    # Keep the scaled object's namespace label instead of the Dashpot pod's.
    honorLabels: true
---
# NOTES
# The scaler is at dashpot-damper-scaler.dashpot:9090.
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
#       authenticationRef: {name: dashpot-client} # TLS settings, see docs/tasks/mtls.md
#       metadata:
#         scalerAddress: dashpot-damper-scaler.dashpot:9090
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
# The adapter serves v1beta1.external.dashpot.dev. Check that AVAILABLE is True:
#
#   kubectl get apiservice v1beta1.external.dashpot.dev
#
# Example StabilizedMetric and HPA: https://github.com/dashpot-project/dashpot/tree/main/examples/native-prometheus
#
# WARNING: with adapter.hostNetwork, the adapter's ports are open on the node and NetworkPolicies
# may not match its pods. The chart sets --decisions=off, because every process on the node would
# count as a local client.
