{{- if .Values.adapter.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dashpot.adapter" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
spec:
  selector: {{- include "dashpot.selector" (list . "adapter") | nindent 4 }}
  ports:
  - {name: https, port: 443, targetPort: https}
  - {name: http, port: 8080, targetPort: http}
{{- if .Values.adapter.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "dashpot.adapter" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
spec:
  maxUnavailable: {{ .Values.adapter.podDisruptionBudget.maxUnavailable }}
  # A pod that is not ready, for example while waiting for Redis, must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "dashpot.selector" (list . "adapter") | nindent 6 }}
{{- end }}
{{- end }}
