{{/* Rules of both programs that are asked for. */}}
{{- define "dashpot.optionalRules" -}}
{{- if .Values.rbac.podMetrics }}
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
{{- end }}
{{- if has "*" .Values.rbac.secretNamespaces }}
# Credentials that triggers refer to.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
{{- end }}
{{- end -}}
