{{- if .Values.scaler.enabled }}
# Headless: KEDA keeps one connection per address and spreads its calls over the addresses
# that DNS returns. A Service with an IP of its own would send them all to one pod.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dashpot.scaler" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "scaler") | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "dashpot.selector" (list . "scaler") | nindent 4 }}
  ports:
  - {name: grpc, port: 9090, targetPort: grpc}
  - {name: http, port: 8080, targetPort: http}
{{- if .Values.scaler.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "dashpot.scaler" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "scaler") | nindent 4 }}
spec:
  maxUnavailable: {{ .Values.scaler.podDisruptionBudget.maxUnavailable }}
  # A pod that is not ready, for example while waiting for Redis, must not block a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "dashpot.selector" (list . "scaler") | nindent 6 }}
{{- end }}
{{- end }}
