{{- if .Values.redis.trial.enabled }}
# For evaluation only: one node, no password. State is lost with its pod or volume.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "dashpot.trialRedis" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "trial-redis") | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ include "dashpot.trialRedis" . }}
  selector:
    matchLabels: {{- include "dashpot.selector" (list . "trial-redis") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "dashpot.selector" (list . "trial-redis") | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- /* The image starts as root, so it needs a user unless the platform assigns one. */}}
        {{- $context := .Values.podSecurityContext | default dict }}
        {{- $assigned := or (.Capabilities.APIVersions.Has "security.openshift.io/v1") (hasKey $context "runAsUser") }}
        {{- if or $context.runAsUser (not $assigned) }}
        runAsUser: 999 # the image's user
        runAsGroup: 999
        fsGroup: 999
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: valkey
        image: "{{ .Values.redis.trial.image.repository }}:{{ .Values.redis.trial.image.tag }}"
        imagePullPolicy: {{ .Values.redis.trial.image.pullPolicy }}
        command: [valkey-server]
        args:
        - --dir
        - /data
        - --save
        - ""
        - --appendonly
        - "{{ ternary "yes" "no" (not (empty .Values.redis.trial.storage)) }}"
        - --protected-mode
        - "no"
        ports:
        - {name: redis, containerPort: 6379}
        livenessProbe:
          tcpSocket: {port: redis}
        readinessProbe:
          tcpSocket: {port: redis}
        {{- with .Values.securityContext }}
        securityContext: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- with .Values.redis.trial.resources }}
        resources: {{- toYaml . | nindent 10 }}
        {{- end }}
        volumeMounts:
        - {name: data, mountPath: /data}
      {{- if not .Values.redis.trial.storage }}
      volumes:
      - name: data
        emptyDir: {}
      {{- end }}
  {{- with .Values.redis.trial.storage }}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: {{ . | quote }}}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "dashpot.trialRedis" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "trial-redis") | nindent 4 }}
spec:
  selector: {{- include "dashpot.selector" (list . "trial-redis") | nindent 4 }}
  ports:
  - {name: redis, port: 6379, targetPort: redis}
---
# The trial Redis has no password, so only Dashpot pods may connect.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "dashpot.trialRedis" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "trial-redis") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "dashpot.selector" (list . "trial-redis") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
  - from:
    - podSelector:
        matchLabels: {{- include "dashpot.selector" (list . "scaler") | nindent 10 }}
    - podSelector:
        matchLabels: {{- include "dashpot.selector" (list . "adapter") | nindent 10 }}
    ports:
    - {port: redis}
{{- end }}
