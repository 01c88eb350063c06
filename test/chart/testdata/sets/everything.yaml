# Every value that has an effect of its own and is not in another set.
nameOverride: damper
imagePullSecrets: [{name: registry}]
instance: blue
logLevel: warn
additionalLabels: {team: platform}
tlsMinVersion: "1.2"
httpTLS: true
redis:
  existingSecret: dashpot-redis
  existingSecretKey: redis-url
  timeout: 200ms
  connectTimeout: 5s
  tls: {existingSecret: redis-tls, certKey: tls.crt, keyKey: tls.key, serverName: redis.example}
watchNamespaces: [shop, mail]
history: {retention: 0, maxMiB: 128}
sources: {timeout: 10s, maxResponseBytes: 134217728, maxConnections: 8}
scaler:
  replicaCount: 3
  image: {repository: registry.example/scaler, tag: "1.2.3", pullPolicy: Always}
  resources:
    requests: {cpu: "1", memory: 512Mi}
  maxStreams: 10000
  tls: {existingSecret: scaler-tls}
  maxPolicies: 20000
  delegates:
  - {name: cloud, url: "https://cloud-adapter.cloud:443", caFile: /etc/cloud/ca.crt, groupVersion: external.metrics.k8s.io/v1beta1}
  serviceAccount: {name: scaling, annotations: {example.com/role: scaler}}
  podDisruptionBudget: {maxUnavailable: 50%}
  topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {app.kubernetes.io/component: scaler}}
  nodeSelector: {kubernetes.io/os: linux}
  tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: {matchLabels: {app.kubernetes.io/component: scaler}}
  priorityClassName: system-cluster-critical
  podAnnotations: {example.com/note: scaler}
  podLabels: {mesh: "off"}
  extraArgs: [--max-per-namespace=500, "--deny-address=10.0.0.0/8"]
  extraEnv: [{name: SSL_CERT_FILE, value: /etc/scaler/ca.crt}]
  extraVolumes: [{name: files, secret: {secretName: scaler}}]
  extraVolumeMounts: [{name: files, mountPath: /etc/scaler, readOnly: true}]
adapter:
  enabled: true
  replicaCount: 3
  image: {repository: registry.example/adapter, tag: "1.2.3", pullPolicy: Always}
  resources:
    requests: {cpu: "1", memory: 512Mi}
  maxPolicies: 20000
  hostNetwork: true
  httpsPort: 16443
  httpPort: 18080
  apiGroup: external.dashpot.dev
  apiService: {takeOver: true}
  serviceAccount: {create: false, name: adapting}
  podDisruptionBudget: {enabled: false}
  nodeSelector: {kubernetes.io/os: linux}
  tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: example.com/spot, operator: DoesNotExist}]}]
  priorityClassName: system-cluster-critical
  podAnnotations: {example.com/note: adapter}
  podLabels: {mesh: "off"}
  extraArgs: [--kubeconfig=/etc/adapter/kubeconfig]
  extraEnv: [{name: GODEBUG, value: http2client=1}]
  extraVolumes: [{name: files, secret: {secretName: adapter}}]
  extraVolumeMounts: [{name: files, mountPath: /etc/adapter, readOnly: true}]
certificates:
  certManager:
    enabled: true
    issuerRef: {name: company, kind: ClusterIssuer, group: cert-manager.io}
    duration: 48h
    renewBefore: 12h
rbac:
  podMetrics: true
  secretNamespaces: [shop, mail]
  aggregateToDefaultRoles: true
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
networkPolicy:
  enabled: true
  kedaNamespace: autoscaling
  httpFrom:
  - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  egress:
  - to: [{namespaceSelector: {}}]
prometheus:
  serviceMonitor: {enabled: true, interval: 10s, tlsConfig: {insecureSkipVerify: true}}
  rules: {enabled: true}
grafana:
  dashboard: {enabled: true, labels: {dashboards: "yes"}}
