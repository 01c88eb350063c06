{{- if and (.Values.scalerHost).enabled (not .Values.scalerHost.tls.existingSecret) }}
{{- $name := include "dashpot.scalerHost" . }}
{{- $secret := include "dashpot.scalerHostSecret" . }}
{{- if .Values.certificates.certManager.enabled }}
# Always self-signed: with a shared issuer, the scaler host would accept all of its certificates.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "dashpot.scalerHostMetadata" . | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "dashpot.scalerHostMetadata" . | nindent 2 }}
spec:
  secretName: {{ $secret }}
  commonName: {{ $name }}
  dnsNames: [{{ include "dashpot.scalerHostDNSName" . }}]
  duration: 87600h # ten years
  privateKey: {algorithm: ECDSA, size: 256}
  usages: [server auth, client auth, digital signature]
  issuerRef: {kind: Issuer, name: {{ $name }}}
{{- else }}
{{- $data := dig "data" dict (lookup "v1" "Secret" .Release.Namespace $secret | default dict) }}
{{- if not (get $data "ca.crt") }}
{{- $ca := genCA (printf "%s-ca" $name) 3650 }}
{{- $pair := genSignedCert $name nil (list (include "dashpot.scalerHostDNSName" .)) 3650 $ca }}
{{- $data = dict "ca.crt" ($ca.Cert | b64enc) "tls.crt" ($pair.Cert | b64enc) "tls.key" ($pair.Key | b64enc) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "scaler-host") | nindent 4 }}
type: kubernetes.io/tls
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
