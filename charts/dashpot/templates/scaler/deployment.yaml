{{- if .Values.scaler.enabled }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "dashpot.scaler" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "scaler") | nindent 4 }}
spec:
  replicas: {{ .Values.scaler.replicaCount }}
  # Keep full capacity during a rollout: scaling stops while no pod is available.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  # KEDA re-resolves the Service at most every 30 s. It must find a new pod before the next
  # old one stops.
  minReadySeconds: 30
  selector:
    matchLabels: {{- include "dashpot.selector" (list . "scaler") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "dashpot.selector" (list . "scaler") | nindent 8 }}
        {{- with .Values.additionalLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.scaler.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- if or .Values.scaler.podAnnotations .Values.scaler.delegates }}
      annotations:
        {{- if .Values.scaler.delegates }}
        # Restart on change: the file is read only at startup.
        checksum/delegates: {{ toJson .Values.scaler.delegates | sha256sum }}
        {{- end }}
        {{- with .Values.scaler.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "dashpot.scalerServiceAccount" . | quote }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "dashpot.podSecurityContext" . | fromYaml }}
      securityContext: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
      - name: scaler
        image: "{{ .Values.scaler.image.repository }}:{{ .Values.scaler.image.tag | default .Chart.AppVersion }}"
        imagePullPolicy: {{ .Values.scaler.image.pullPolicy }}
        args:
        - --grpc-address=:9090
        - --http-address=:8080
        - --observe=on
        - --keda-namespace={{ .Values.scaler.kedaNamespace | default .Values.networkPolicy.kedaNamespace }}
        {{- with .Values.scaler.tls.existingSecret }}
        - --tls-cert=/etc/dashpot/tls/tls.crt
        - --tls-key=/etc/dashpot/tls/tls.key
        {{- if $.Values.scaler.tls.mutual }}
        - --tls-client-ca=/etc/dashpot/tls/ca.crt
        {{- end }}
        {{- include "dashpot.tlsArgs" $ | trim | nindent 8 }}
        {{- end }}
        - --max-policies={{ int .Values.scaler.maxPolicies }}
        - --max-streams={{ int .Values.scaler.maxStreams }}
        {{- include "dashpot.commonArgs" . | nindent 8 }}
        {{- if .Values.scaler.delegates }}
        - --delegates-file=/etc/dashpot/delegates/delegates.yaml
        {{- end }}
        {{- with .Values.scaler.extraArgs }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        env:
        {{- include "dashpot.redisEnv" . | trim | nindent 8 }}
        {{- with .Values.scaler.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: grpc, containerPort: 9090}
        - {name: http, containerPort: 8080}
        livenessProbe:
          httpGet: {path: /healthz, port: http{{ if .Values.httpTLS }}, scheme: HTTPS{{ end }}}
          periodSeconds: 10
          timeoutSeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: http{{ if .Values.httpTLS }}, scheme: HTTPS{{ end }}}
          periodSeconds: 5
          timeoutSeconds: 5
        # Keep serving until the pod is removed from the Service endpoints.
        lifecycle:
          preStop: {sleep: {seconds: 5}}
        {{- with .Values.securityContext }}
        securityContext: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- with .Values.scaler.resources }}
        resources: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- if or (.Values.scalerHost).enabled (.Values.redis.tls).existingSecret .Values.scaler.tls.existingSecret .Values.scaler.delegates .Values.scaler.extraVolumeMounts }}
        volumeMounts:
        {{- if (.Values.scalerHost).enabled }}
        - {name: dashpot-scaler-host, mountPath: /etc/dashpot/scaler-host, readOnly: true}
        {{- end }}
        {{- if (.Values.redis.tls).existingSecret }}
        - {name: dashpot-redis-tls, mountPath: /etc/dashpot/redis-tls, readOnly: true}
        {{- end }}
        {{- if .Values.scaler.tls.existingSecret }}
        - {name: tls, mountPath: /etc/dashpot/tls, readOnly: true}
        {{- end }}
        {{- if .Values.scaler.delegates }}
        - {name: delegates, mountPath: /etc/dashpot/delegates, readOnly: true}
        {{- end }}
        {{- with .Values.scaler.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- end }}
      {{- if or (.Values.scalerHost).enabled (.Values.redis.tls).existingSecret .Values.scaler.tls.existingSecret .Values.scaler.delegates .Values.scaler.extraVolumes }}
      volumes:
      {{- if (.Values.scalerHost).enabled }}
      - name: dashpot-scaler-host
        secret: {secretName: {{ include "dashpot.scalerHostSecret" . | quote }}}
      {{- end }}
      {{- with (.Values.redis.tls).existingSecret }}
      - name: dashpot-redis-tls
        secret: {secretName: {{ . | quote }}}
      {{- end }}
      {{- with .Values.scaler.tls.existingSecret }}
      - name: tls
        secret: {secretName: {{ . | quote }}}
      {{- end }}
      {{- if .Values.scaler.delegates }}
      - name: delegates
        configMap: {name: {{ include "dashpot.scaler" . }}-delegates}
      {{- end }}
      {{- with .Values.scaler.extraVolumes }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- end }}
      topologySpreadConstraints:
      {{- if .Values.scaler.topologySpreadConstraints }}
      {{- toYaml .Values.scaler.topologySpreadConstraints | nindent 6 }}
      {{- else }}
      {{- include "dashpot.spread" (list . "scaler") | trim | nindent 6 }}
      {{- end }}
      {{- with .Values.scaler.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.scaler.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.scaler.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.scaler.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
{{- end }}
