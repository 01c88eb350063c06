{{- if and .Values.rbac.create (not (has "*" .Values.rbac.secretNamespaces)) }}
{{- range .Values.rbac.secretNamespaces }}
---
# Credentials that triggers refer to.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "dashpot.clusterwide" $ }}-secret-reader
  namespace: {{ . | quote }}
  labels: {{- include "dashpot.labels" (list $ "rbac") | nindent 4 }}
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "dashpot.clusterwide" $ }}-secret-reader
  namespace: {{ . | quote }}
  labels: {{- include "dashpot.labels" (list $ "rbac") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "dashpot.clusterwide" $ }}-secret-reader
subjects:
{{- if $.Values.scaler.enabled }}
- kind: ServiceAccount
  name: {{ include "dashpot.scalerServiceAccount" $ | quote }}
  namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- if $.Values.adapter.enabled }}
- kind: ServiceAccount
  name: {{ include "dashpot.adapterServiceAccount" $ | quote }}
  namespace: {{ $.Release.Namespace | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.rbac.aggregateToDefaultRoles }}
{{- range $role, $verbs := dict "view" (list "get" "list" "watch") "edit" (list "create" "update" "patch" "delete" "deletecollection") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "dashpot.clusterwide" $ }}-{{ $role }}
  labels:
    {{- include "dashpot.labels" (list $ "rbac") | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-{{ $role }}: "true"
    {{- if eq $role "edit" }}
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    {{- end }}
rules:
- apiGroups: [dashpot.dev]
  resources: [stabilizedmetrics]
  verbs: {{ toJson $verbs }}
{{- end }}
{{- end }}
