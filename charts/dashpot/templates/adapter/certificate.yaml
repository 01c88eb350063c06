{{- if and .Values.adapter.enabled .Values.certificates.certManager.enabled }}
{{- $name := include "dashpot.adapter" . }}
{{- if not .Values.certificates.certManager.issuerRef }}
# A self-signed CA for this release, and an Issuer that uses it.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $name }}-ca
  secretName: {{ $name }}-ca
  duration: 87600h # ten years
  privateKey: {algorithm: ECDSA, size: 256}
  issuerRef: {kind: Issuer, name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
spec:
  ca: {secretName: {{ $name }}-ca}
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
spec:
  secretName: {{ include "dashpot.adapterSecret" . }}
  dnsNames: {{ include "dashpot.adapterNames" . }}
  duration: {{ .Values.certificates.certManager.duration }}
  renewBefore: {{ .Values.certificates.certManager.renewBefore }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [server auth, digital signature]
  issuerRef: {{- default (dict "kind" "Issuer" "name" $name) .Values.certificates.certManager.issuerRef | toYaml | nindent 4 }}
{{- end }}
