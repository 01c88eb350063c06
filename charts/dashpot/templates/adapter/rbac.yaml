{{- if and .Values.adapter.enabled .Values.adapter.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "dashpot.adapterServiceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
  {{- with .Values.adapter.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if and .Values.adapter.enabled .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "dashpot.clusterwide" . }}-adapter
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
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
{{- include "dashpot.optionalRules" . }}
{{- if .Values.adapter.delegates }}
# Delegates authorize Dashpot's requests against this rule.
- apiGroups: {{ include "dashpot.delegateGroups" .Values.adapter.delegates }}
  resources: ["*"]
  verbs: [get, list]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "dashpot.clusterwide" . }}-adapter
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "dashpot.clusterwide" . }}-adapter
subjects:
- kind: ServiceAccount
  name: {{ include "dashpot.adapterServiceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
---
# Leader election: one pod writes statuses and Events.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "dashpot.adapter" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [{{ include "dashpot.adapter" . }}]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "dashpot.adapter" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "dashpot.adapter" . }}
subjects:
- kind: ServiceAccount
  name: {{ include "dashpot.adapterServiceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
---
# Delegated authentication and authorization.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "dashpot.clusterwide" . }}-adapter-auth-delegator
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: {{ include "dashpot.adapterServiceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
---
# Read the CA that verifies the API server's client certificate.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "dashpot.clusterwide" . }}-adapter-auth-reader
  namespace: kube-system
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: extension-apiserver-authentication-reader
subjects:
- kind: ServiceAccount
  name: {{ include "dashpot.adapterServiceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
---
# For clusters that removed this permission from the HPA controller's default role.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "dashpot.clusterwide" . }}-adapter-metrics-reader
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
rules:
- apiGroups: [{{ .Values.adapter.apiGroup }}]
  resources: ["*"]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "dashpot.clusterwide" . }}-adapter-hpa-controller
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "dashpot.clusterwide" . }}-adapter-metrics-reader
subjects:
- kind: ServiceAccount
  name: horizontal-pod-autoscaler
  namespace: kube-system
{{- end }}
