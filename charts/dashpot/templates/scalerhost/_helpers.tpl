{{- define "dashpot.scalerHost" -}}{{ include "dashpot.fullname" . }}-scaler-host{{- end -}}

{{- define "dashpot.scalerHostDNSName" -}}{{ include "dashpot.scalerHost" . }}.{{ .Release.Namespace }}.svc{{- end -}}

{{/* The Secret that both ends of the mutual TLS connection use. */}}
{{- define "dashpot.scalerHostSecret" -}}
{{- $generated := printf "%s-%s" (include "dashpot.scalerHost" .) (ternary "cert" "tls" .Values.certificates.certManager.enabled) -}}
{{- default $generated .Values.scalerHost.tls.existingSecret -}}
{{- end -}}

{{- define "dashpot.scalerHostMetadata" -}}
name: {{ include "dashpot.scalerHost" . }}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "dashpot.labels" (list . "scaler-host") | nindent 2 }}
{{- end -}}
