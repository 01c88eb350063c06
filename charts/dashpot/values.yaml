# Comments that begin with "# --" become the table in README.md:
#   cd test/chart && go test . -run TestReadme -update

# -- Overrides the chart name in object names.
nameOverride: ""
# -- Overrides the whole prefix of object names. `dashpot` gives `dashpot-scaler`, the name used in the docs.
fullnameOverride: ""
# -- Image pull Secrets, as `[{name: …}]`.
imagePullSecrets: []
# -- Separates this cluster's state from other clusters in the same Redis. Defaults to the UID of `kube-system`.
instance: ""
# -- `debug`, `info`, `warn` or `error`.
logLevel: info
# -- `text` or `json`.
logFormat: json
# -- Labels added to all objects.
additionalLabels: {}
# -- Minimum TLS version of Dashpot's servers: `1.3` or `1.2`.
tlsMinVersion: "1.3"
# -- Use TLS on the HTTP port (probes, metrics, `/v1`). The scaler then requires `scaler.tls.existingSecret`.
httpTLS: false
# -- Watch only these namespaces, which saves memory in large clusters. Empty means all. Does not narrow the ClusterRoles.
watchNamespaces: []

sources:
  # -- Timeout of a source read, unless the trigger sets its own. Empty means `3s`.
  timeout: ""
  # -- Maximum size of a response from an HTTP source. 0 means 64 MiB.
  maxResponseBytes: 0
  # -- Maximum concurrent requests from a Dashpot pod to one HTTP source. 0 means 32.
  maxConnections: 0

history:
  # -- How long decisions are kept for `dashpot explain` and the web page. Empty means `24h`, and `"0"` keeps none.
  retention: ""
  # -- Memory that the history may use, in Redis or else in the pod. 0 means 64 MiB.
  maxMiB: 0

# The Redis that stores scaling state. Set one of url, existingSecret and trial.enabled.
# Without Redis, state is kept in memory and replicaCount must be 1.
redis:
  # -- State store URL without a password, such as `redis://redis.shop:6379`. Other schemes: `redis-sentinel`, `redis-cluster`, and `rediss…` for TLS.
  url: ""
  # -- Secret in the release namespace that holds the whole URL, including the password.
  existingSecret: ""
  # -- Key of the URL in that Secret.
  existingSecretKey: url
  # -- Timeout of one round trip. Raise it for a distant Redis. Empty means `50ms`.
  timeout: ""
  # -- Timeout for connecting. Empty means `2s`.
  connectTimeout: ""
  tls:
    # -- Secret with a CA bundle or client certificate for a `rediss` URL.
    existingSecret: ""
    # -- Key of the CA bundle in that Secret. Empty uses the system CAs.
    caKey: ca.crt
    # -- Key of the client certificate in that Secret, such as `tls.crt`.
    certKey: ""
    # -- Key of the client's private key in that Secret, such as `tls.key`.
    keyKey: ""
    # -- Name expected in the Redis certificate, if it differs from the host.
    serverName: ""
  trial:
    # -- Deploy a Redis **for evaluation only**: one node, no password. State is lost with its pod or volume.
    enabled: false
    image:
      # -- Image repository.
      repository: docker.io/valkey/valkey
      # -- Image tag.
      tag: 8.1-alpine
      # -- Image pull policy.
      pullPolicy: IfNotPresent
    # -- PersistentVolumeClaim size, such as `1Gi`. If empty, state is not persisted.
    storage: ""
    # -- Resource requests and limits.
    resources:
      requests: {cpu: 50m, memory: 64Mi}
      limits: {memory: 256Mi}

# The external scaler, which KEDA calls.
scaler:
  # -- Deploy the KEDA external scaler.
  enabled: true
  # -- Number of pods. More than one requires Redis.
  replicaCount: 2
  image:
    # -- Image repository.
    repository: ghcr.io/dashpot-project/scaler
    # -- Image tag. Defaults to the chart's appVersion.
    tag: ""
    # -- Image pull policy.
    pullPolicy: IfNotPresent
  # -- Resource requests and limits. See [sizing](../../docs/operations/high-availability.md).
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 1Gi}
  # -- Namespace of the Secrets and ConfigMaps that ClusterTriggerAuthentications refer to. Defaults to `networkPolicy.kedaNamespace`.
  kedaNamespace: ""
  # -- Maximum open `external-push` streams per pod. Raise the memory limit with it.
  maxStreams: 10000
  # -- Maximum policies (Dashpot triggers and StabilizedMetrics) per pod. Raise the memory limit with it.
  maxPolicies: 30000
  tls:
    # -- Secret with `tls.crt`, `tls.key` and, for [mTLS](../../docs/tasks/mtls.md), `ca.crt`. If empty, gRPC is plaintext.
    existingSecret: ""
    # -- With TLS, require a client certificate signed by a CA in `ca.crt`.
    mutual: true
  # -- Adapters that `external-metric` triggers read from. Same format as `adapter.delegates`.
  delegates: []
  serviceAccount:
    # -- Create the ServiceAccount.
    create: true
    # -- ServiceAccount name. Defaults to the Deployment name.
    name: ""
    # -- ServiceAccount annotations.
    annotations: {}
  podDisruptionBudget:
    # -- Create a PodDisruptionBudget.
    enabled: true
    # -- Pods that may be unavailable during evictions.
    maxUnavailable: 1
  # -- Defaults to a best-effort spread across nodes and zones.
  topologySpreadConstraints: []
  # -- Node selector.
  nodeSelector: {}
  # -- Tolerations.
  tolerations: []
  # -- Affinity rules.
  affinity: {}
  # -- PriorityClass name.
  priorityClassName: ""
  # -- Pod annotations.
  podAnnotations: {}
  # -- Pod labels.
  podLabels: {}
  # -- Additional [flags](../../docs/reference/flags.md), such as `--deny-address`.
  extraArgs: []
  # -- Additional environment variables.
  extraEnv: []
  # -- Additional volumes.
  extraVolumes: []
  # -- Additional volume mounts.
  extraVolumeMounts: []

# The external metrics adapter, for HPAs without KEDA. A cluster can register only one.
adapter:
  # -- Deploy the external metrics adapter.
  enabled: false
  # -- Number of pods. More than one requires Redis.
  replicaCount: 2
  image:
    # -- Image repository.
    repository: ghcr.io/dashpot-project/adapter
    # -- Image tag. Defaults to the chart's appVersion.
    tag: ""
    # -- Image pull policy.
    pullPolicy: IfNotPresent
  # -- Resource requests and limits.
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 512Mi}
  # -- Maximum policies (Dashpot triggers and StabilizedMetrics) per pod. Raise the memory limit with it.
  maxPolicies: 20000
  # -- Use the node's network, for clusters whose API server cannot reach pod IPs (overlay networks on managed clusters). Needs one node per pod, and sets `--decisions=off`.
  hostNetwork: false
  # -- Pod DNS policy. Defaults to `ClusterFirstWithHostNet` with `hostNetwork`, otherwise `ClusterFirst`.
  dnsPolicy: ""
  # -- Container port of the external metrics API. The API server must be able to reach it. With `hostNetwork`, it must be free on the node.
  httpsPort: 6443
  # -- Container port for probes, metrics and `/v1`. With `hostNetwork`, it must be free on the node.
  httpPort: 8080
  # -- API group to serve. HPAs use only the default; choose another to test next to an existing adapter.
  apiGroup: external.metrics.k8s.io
  apiService:
    # -- Create the APIService `v1beta1.<apiGroup>`.
    create: true
    # -- Replace another adapter's APIService, including KEDA's. **HPAs lose that adapter's metrics** unless it is a delegate.
    takeOver: false
  # -- [Other adapters](../../docs/tasks/other-adapters.md) to forward requests to. Entries take the keys of a delegates file, plus `ca` (PEM text).
  delegates: []
  serviceAccount:
    # -- Create the ServiceAccount.
    create: true
    # -- ServiceAccount name. Defaults to the Deployment name.
    name: ""
    # -- ServiceAccount annotations.
    annotations: {}
  podDisruptionBudget:
    # -- Create a PodDisruptionBudget.
    enabled: true
    # -- Pods that may be unavailable during evictions.
    maxUnavailable: 1
  # -- Defaults to a best-effort spread across nodes and zones.
  topologySpreadConstraints: []
  # -- Node selector.
  nodeSelector: {}
  # -- Tolerations.
  tolerations: []
  # -- Affinity rules.
  affinity: {}
  # -- PriorityClass name.
  priorityClassName: ""
  # -- Pod annotations.
  podAnnotations: {}
  # -- Pod labels.
  podLabels: {}
  # -- Additional [flags](../../docs/reference/flags.md), such as `--deny-address`.
  extraArgs: []
  # -- Additional environment variables.
  extraEnv: []
  # -- Additional volumes.
  extraVolumes: []
  # -- Additional volume mounts.
  extraVolumeMounts: []

scalerHost:
  # -- Deploy the [scaler host](../../docs/reference/triggers/hosted.md), which adds RabbitMQ, Kafka, SQS and other KEDA trigger types.
  enabled: false
  # -- Allowed trigger types. The defaults are the tested ones.
  types: [rabbitmq, postgresql, nats-jetstream, kafka, aws-sqs-queue]
  # -- Let triggers in every namespace use the scaler host's cloud identity.
  ambientIdentity: false
  # -- Number of pods.
  replicaCount: 2
  # -- Maximum open scalers per pod. Raise the memory limit with it.
  maxScalers: 1000
  image:
    # -- Image repository.
    repository: ghcr.io/dashpot-project/scalerhost
    # -- Image tag. Defaults to the chart's appVersion.
    tag: ""
    # -- Image pull policy.
    pullPolicy: IfNotPresent
  # -- Resource requests and limits.
  resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 1Gi}}
  tls:
    # -- Secret with `tls.crt`, `tls.key` and a dedicated `ca.crt`, valid for client and server use as `FULLNAME-scaler-host.NAMESPACE.svc`. If empty, Helm or cert-manager generates one.
    existingSecret: ""
  networkPolicy:
    # -- Restrict the scaler host's ingress and egress.
    enabled: true
    # -- Egress rules, in addition to DNS. Empty allows everything but link-local and cloud metadata addresses, or everything with `ambientIdentity`.
    egress: []
  # -- ServiceAccount annotations, to bind a cloud identity.
  serviceAccountAnnotations: {}
  # -- Additional pod labels.
  podLabels: {}
  # -- Pod annotations.
  podAnnotations: {}
  # -- Node selector.
  nodeSelector: {}
  # -- Tolerations.
  tolerations: []
  # -- Affinity.
  affinity: {}
  # -- Priority class.
  priorityClassName: ""
  # -- Additional flags.
  extraArgs: []
  # -- Additional environment variables.
  extraEnv: []

# The adapter's serving certificate. By default Helm generates one that is valid for ten
# years and reuses it on upgrade.
certificates:
  # -- Secret with the adapter's `tls.crt` and `tls.key`. Also set `caBundle`.
  existingSecret: ""
  # -- CA certificate (PEM text) that signed `existingSecret`.
  caBundle: ""
  certManager:
    # -- Issue and renew the adapter's certificate with cert-manager.
    enabled: false
    # -- Issuer, as `{name: …, kind: …, group: …}`. Defaults to a self-signed CA for this release.
    issuerRef: {}
    # -- Certificate lifetime.
    duration: 2160h
    # -- Time before expiry at which the certificate is renewed.
    renewBefore: 720h

rbac:
  # -- Create roles and bindings.
  create: true
  # -- Grant read access to pods, pod metrics and scale subresources. Required by `cpu` and `memory` triggers.
  podMetrics: false
  # -- Namespaces in which Dashpot may read Secrets and ConfigMaps, for a TriggerAuthentication or a StabilizedMetric's `secretRef`. A ClusterTriggerAuthentication needs KEDA's namespace. `["*"]` means all.
  secretNamespaces: []
  # -- Add StabilizedMetrics to the default `view` (read), `edit` and `admin` (write) roles.
  aggregateToDefaultRoles: false

# -- Pod security context. The images run as user and group 65532. The chart sets neither, so that OpenShift can assign its own.
podSecurityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
# -- Container security context.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

networkPolicy:
  # -- Create NetworkPolicies that limit the gRPC port to `kedaNamespace` and the HTTP port to `httpFrom`. The adapter's HTTPS port stays open.
  enabled: false
  # -- Namespace of KEDA.
  kedaNamespace: keda
  # -- NetworkPolicy peers allowed on the HTTP port (metrics, `/v1`). Kubelet probes are not affected.
  httpFrom: []
  # -- Egress rules. Empty allows all. Rules must cover DNS, the API server, Redis and every source.
  egress: []

prometheus:
  serviceMonitor:
    # -- Create Prometheus Operator ServiceMonitors.
    enabled: false
    # -- Labels for the Prometheus `serviceMonitorSelector`.
    labels: {}
    # -- Scrape interval.
    interval: 30s
    # -- Required with `httpTLS`: `ca` and `serverName`, or `insecureSkipVerify`. Scaler and adapter share it, so both certificates must cover `serverName`.
    tlsConfig: {}
  rules:
    # -- Create a PrometheusRule with alerts.
    enabled: false
    # -- Labels for the Prometheus `ruleSelector`.
    labels: {}

grafana:
  dashboard:
    # -- Create a ConfigMap with a dashboard.
    enabled: false
    # -- Labels that the Grafana sidecar selects.
    labels: {grafana_dashboard: "1"}
    # -- ConfigMap annotations, such as the sidecar's folder.
    annotations: {}
