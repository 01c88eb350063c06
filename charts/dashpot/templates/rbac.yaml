{{- if and .Values.rbac.create (not (has "*" .Values.rbac.secretNamespaces)) }}
{{- range $program, $resources := dict "scaler" "[secrets, configmaps]" "adapter" "[secrets]" }}
{{- if (get $.Values $program).enabled }}
{{- $name := printf "%s-%s-secret-reader" (include "dashpot.clusterwide" $) $program }}
{{- range $.Values.rbac.secretNamespaces }}
---
# Credentials that triggers refer to.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ . | quote }}
  labels: {{- include "dashpot.labels" (list $ "rbac") | nindent 4 }}
rules:
- apiGroups: [""]
  resources: {{ $resources }}
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ . | quote }}
  labels: {{- include "dashpot.labels" (list $ "rbac") | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
- kind: ServiceAccount
  name: {{ include (printf "dashpot.%sServiceAccount" $program) $ | quote }}
  namespace: {{ $.Release.Namespace | quote }}
{{- end }}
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
