{{- if and .Values.scaler.enabled .Values.scaler.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "dashpot.scalerServiceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "scaler") | nindent 4 }}
  {{- with .Values.scaler.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if and .Values.scaler.enabled .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "dashpot.clusterwide" . }}-scaler
  labels: {{- include "dashpot.labels" (list . "scaler") | nindent 4 }}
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
{{- if has "*" .Values.rbac.secretNamespaces }}
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get]
{{- end }}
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
{{- include "dashpot.optionalRules" . }}
{{- if .Values.scaler.delegates }}
# Delegates authorize Dashpot's requests against this rule.
- apiGroups: {{ include "dashpot.delegateGroups" .Values.scaler.delegates }}
  resources: ["*"]
  verbs: [get, list]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "dashpot.clusterwide" . }}-scaler
  labels: {{- include "dashpot.labels" (list . "scaler") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "dashpot.clusterwide" . }}-scaler
subjects:
- kind: ServiceAccount
  name: {{ include "dashpot.scalerServiceAccount" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
{{- end }}
