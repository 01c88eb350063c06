{{- if (.Values.scalerHost).enabled }}
apiVersion: v1
kind: Service
metadata: {{- include "dashpot.scalerHostMetadata" . | nindent 2 }}
spec:
  selector: {{- include "dashpot.selector" (list . "scaler-host") | nindent 4 }}
  ports:
  - {name: tls, port: 9091, targetPort: grpc}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "dashpot.scalerHostMetadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "dashpot.selector" (list . "scaler-host") | nindent 6 }}
{{- end }}
