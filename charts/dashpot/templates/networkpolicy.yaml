{{- if .Values.networkPolicy.enabled }}
{{- range $program := list "scaler" "adapter" }}
{{- if (get $.Values $program).enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include (printf "dashpot.%s" $program) $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list $ $program) | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "dashpot.selector" (list $ $program) | nindent 6 }}
  policyTypes: {{ toJson (ternary (list "Ingress" "Egress") (list "Ingress") (not (empty $.Values.networkPolicy.egress))) }}
  ingress:
  {{- if eq $program "scaler" }}
  - from:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: {{ $.Values.networkPolicy.kedaNamespace | quote }}}
    ports:
    - {port: grpc}
  {{- else }}
  # A pod selector cannot match the API server. The adapter authenticates every request.
  - ports:
    - {port: https}
  {{- end }}
  {{- with $.Values.networkPolicy.httpFrom }}
  - from: {{- toYaml . | nindent 4 }}
    ports:
    - {port: http}
  {{- end }}
  {{- with $.Values.networkPolicy.egress }}
  egress: {{- toYaml . | nindent 2 }}
  {{- if ($.Values.scalerHost).enabled }}
  - to:
    - podSelector:
        matchLabels: {{- include "dashpot.selector" (list $ "scaler-host") | nindent 10 }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
