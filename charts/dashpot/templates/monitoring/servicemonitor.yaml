{{- if .Values.prometheus.serviceMonitor.enabled }}
{{- range $program := list "scaler" "adapter" }}
{{- if (get $.Values $program).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include (printf "dashpot.%s" $program) $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "dashpot.labels" (list $ $program) | nindent 4 }}
    {{- with $.Values.prometheus.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "dashpot.selector" (list $ $program) | nindent 6 }}
  endpoints:
  - port: http
    {{- if $.Values.httpTLS }}
    scheme: https
    tlsConfig: {{- toYaml $.Values.prometheus.serviceMonitor.tlsConfig | nindent 6 }}
    {{- end }}
    interval: {{ $.Values.prometheus.serviceMonitor.interval }}
    # Keep the scaled object's namespace label instead of the Dashpot pod's.
    honorLabels: true
{{- end }}
{{- end }}
{{- end }}
