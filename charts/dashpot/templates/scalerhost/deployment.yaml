{{- if (.Values.scalerHost).enabled }}
{{- $host := .Values.scalerHost }}
# No role is bound to this account.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "dashpot.scalerHostMetadata" . | nindent 2 }}
  {{- with $host.serviceAccountAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "dashpot.scalerHostMetadata" . | nindent 2 }}
spec:
  replicas: {{ $host.replicaCount }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{- include "dashpot.selector" (list . "scaler-host") | nindent 6 }}
  template:
    metadata:
      {{- $selector := include "dashpot.selector" (list . "scaler-host") | fromYaml }}
      labels: {{- merge $selector (default dict $host.podLabels) (default dict .Values.additionalLabels) | toYaml | nindent 8 }}
      {{- with $host.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "dashpot.scalerHost" . }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.podSecurityContext }}
      securityContext: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
      - name: scaler-host
        image: "{{ $host.image.repository }}:{{ $host.image.tag | default .Chart.AppVersion }}"
        imagePullPolicy: {{ $host.image.pullPolicy }}
        args:
        - --grpc-address=:9091
        - --tls-dir=/etc/dashpot/tls
        - --types={{ join "," $host.types }}
        - --ambient-identity={{ $host.ambientIdentity }}
        - --max-scalers={{ int $host.maxScalers }}
        {{- with $host.extraArgs }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        env:
        - {name: AWS_EC2_METADATA_DISABLED, value: {{ not $host.ambientIdentity | quote }}}
        {{- with $host.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - {name: grpc, containerPort: 9091}
        # TCP probes, because the kubelet has no client certificate.
        livenessProbe:
          tcpSocket: {port: grpc}
          timeoutSeconds: 5
        readinessProbe:
          tcpSocket: {port: grpc}
          periodSeconds: 5
          timeoutSeconds: 5
        # Keep serving until the pod is removed from the Service endpoints.
        lifecycle:
          preStop: {sleep: {seconds: 5}}
        {{- with .Values.securityContext }}
        securityContext: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- with $host.resources }}
        resources: {{- toYaml . | nindent 10 }}
        {{- end }}
        volumeMounts:
        - {name: tls, mountPath: /etc/dashpot/tls, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - name: tls
        secret: {secretName: {{ include "dashpot.scalerHostSecret" . | quote }}}
      # Some scalers pass their configuration to a client library as files.
      - name: tmp
        emptyDir: {medium: Memory, sizeLimit: 16Mi}
      topologySpreadConstraints:
      {{- include "dashpot.spread" (list . "scaler-host") | trim | nindent 6 }}
      {{- range $key, $value := pick $host "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
      {{- if $value }}
      {{ $key }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
{{- end }}
