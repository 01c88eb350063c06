{{- if .Values.adapter.enabled }}
{{- /* helm upgrade --reuse-values does not fill in values that the previous chart lacked. */}}
{{- $httpsPort := int (.Values.adapter.httpsPort | default 6443) }}
{{- $httpPort := int (.Values.adapter.httpPort | default 8080) }}
{{- if eq $httpsPort $httpPort }}
{{- fail (printf "adapter.httpsPort and adapter.httpPort are both %d: use different ports" $httpPort) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "dashpot.adapter" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "dashpot.labels" (list . "adapter") | nindent 4 }}
spec:
  replicas: {{ .Values.adapter.replicaCount }}
  strategy:
    {{- if .Values.adapter.hostNetwork }}
    # A new pod may need the host ports of an old one.
    rollingUpdate: {maxSurge: 1, maxUnavailable: 1}
    {{- else }}
    # Keep full capacity during a rollout: scaling stops while no pod is available.
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
    {{- end }}
  selector:
    matchLabels: {{- include "dashpot.selector" (list . "adapter") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "dashpot.selector" (list . "adapter") | nindent 8 }}
        {{- with .Values.additionalLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.adapter.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- if or .Values.adapter.podAnnotations .Values.adapter.delegates }}
      annotations:
        {{- if .Values.adapter.delegates }}
        # Restart on change: the file is read only at startup.
        checksum/delegates: {{ toJson .Values.adapter.delegates | sha256sum }}
        {{- end }}
        {{- with .Values.adapter.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "dashpot.adapterServiceAccount" . | quote }}
      {{- if .Values.adapter.hostNetwork }}
      hostNetwork: true
      {{- end }}
      {{- if or .Values.adapter.dnsPolicy .Values.adapter.hostNetwork }}
      dnsPolicy: {{ .Values.adapter.dnsPolicy | default "ClusterFirstWithHostNet" }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "dashpot.podSecurityContext" . | fromYaml }}
      securityContext: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
      - name: adapter
        image: "{{ .Values.adapter.image.repository }}:{{ .Values.adapter.image.tag | default .Chart.AppVersion }}"
        imagePullPolicy: {{ .Values.adapter.image.pullPolicy }}
        args:
        - --https-address=:{{ $httpsPort }}
        - --http-address=:{{ $httpPort }}
        {{- if .Values.adapter.hostNetwork }}
        # On the host network, every process on the node would count as a local client.
        - --decisions=off
        {{- end }}
        - --tls-cert=/etc/dashpot/tls/tls.crt
        - --tls-key=/etc/dashpot/tls/tls.key
        {{- include "dashpot.tlsArgs" . | trim | nindent 8 }}
        - --api-group={{ .Values.adapter.apiGroup }}
        - --lease-name={{ include "dashpot.adapter" . }}
        - --max-policies={{ int .Values.adapter.maxPolicies }}
        {{- include "dashpot.commonArgs" . | nindent 8 }}
        {{- if .Values.adapter.delegates }}
        - --delegates-file=/etc/dashpot/delegates/delegates.yaml
        {{- end }}
        {{- with .Values.adapter.extraArgs }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        env:
        # Namespace of the leader election Lease.
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        {{- include "dashpot.redisEnv" . | trim | nindent 8 }}
        {{- with .Values.adapter.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: https, containerPort: {{ $httpsPort }}}
        - {name: http, containerPort: {{ $httpPort }}}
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
        {{- with .Values.adapter.resources }}
        resources: {{- toYaml . | nindent 10 }}
        {{- end }}
        volumeMounts:
        {{- if (.Values.scalerHost).enabled }}
        - {name: dashpot-scaler-host, mountPath: /etc/dashpot/scaler-host, readOnly: true}
        {{- end }}
        {{- if (.Values.redis.tls).existingSecret }}
        - {name: dashpot-redis-tls, mountPath: /etc/dashpot/redis-tls, readOnly: true}
        {{- end }}
        - {name: tls, mountPath: /etc/dashpot/tls, readOnly: true}
        {{- if .Values.adapter.delegates }}
        - {name: delegates, mountPath: /etc/dashpot/delegates, readOnly: true}
        {{- end }}
        {{- with .Values.adapter.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
      {{- if (.Values.scalerHost).enabled }}
      - name: dashpot-scaler-host
        secret: {secretName: {{ include "dashpot.scalerHostSecret" . | quote }}}
      {{- end }}
      {{- with (.Values.redis.tls).existingSecret }}
      - name: dashpot-redis-tls
        secret: {secretName: {{ . | quote }}}
      {{- end }}
      - name: tls
        secret: {secretName: {{ include "dashpot.adapterSecret" . | quote }}}
      {{- if .Values.adapter.delegates }}
      - name: delegates
        configMap: {name: {{ include "dashpot.adapter" . }}-delegates}
      {{- end }}
      {{- with .Values.adapter.extraVolumes }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      topologySpreadConstraints:
      {{- if .Values.adapter.topologySpreadConstraints }}
      {{- toYaml .Values.adapter.topologySpreadConstraints | nindent 6 }}
      {{- else }}
      {{- include "dashpot.spread" (list . "adapter") | trim | nindent 6 }}
      {{- end }}
      {{- with .Values.adapter.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.adapter.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.adapter.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.adapter.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
{{- end }}
