{{- if .Values.prometheus.rules.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "dashpot.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "dashpot.labels" (list . "monitoring") | nindent 4 }}
    {{- with .Values.prometheus.rules.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
  - name: dashpot
    rules:
    {{- range $program := list "scaler" "adapter" }}
    {{- if (get $.Values $program).enabled }}
    - alert: Dashpot{{ title $program }}Absent
      expr: absent(dashpot_serving{job="{{ include (printf "dashpot.%s" $program) $ }}", namespace="{{ $.Release.Namespace }}"} == 1)
      for: 5m
      # absent() keeps the labels of a plain selector only, and alerts are routed by them.
      labels: {severity: critical, job: "{{ include (printf "dashpot.%s" $program) $ }}", namespace: "{{ $.Release.Namespace }}"}
      annotations:
        summary: No Dashpot {{ $program }} pod is serving requests.
        description: {{ ternary "ScaledObjects with a Dashpot trigger cannot scale up on any external metric, and KEDA may scale them to zero after its cooldownPeriod." "HPAs cannot read external metrics." (eq $program "scaler") }} Check the pods' logs and /readyz.
    {{- end }}
    {{- end }}
    # Each pod exports its last decision for 10 minutes, so these alerts can take that long
    # to resolve.
    - alert: DashpotPolicyFailing
      expr: max by (namespace, kind, name, record) (dashpot_policy_failing) == 1
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: '{{ `{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} receives errors from Dashpot instead of metric values.` }}'
        description: For the cause, run dashpot explain NAME -n NAMESPACE, or check the object's Events.
    - alert: DashpotPolicyHeld
      expr: max by (namespace, kind, name, record) (dashpot_policy_held) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: '{{ `{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} has its replica count held because of a failure.` }}'
        description: For the cause, run dashpot explain NAME -n NAMESPACE, or check the object's Events.
    - alert: DashpotStoreAway
      expr: max by (job) (dashpot_degraded_policies{dependency="store"}) > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ `{{ $labels.job }} cannot use its Redis state store ({{ $value }} policies affected).` }}'
        description: Triggers with a behavior do not scale down. Check Redis and the Dashpot logs.
    - alert: DashpotAPIServerUnavailable
      expr: max by (job) (dashpot_degraded_policies{dependency="api_server"}) > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: '{{ `{{ $labels.job }} cannot reach the Kubernetes API server ({{ $value }} policies affected).` }}'
        description: Triggers with a behavior do not scale down. Check the API server and any NetworkPolicy that limits Dashpot's egress.
    - alert: DashpotSlow
      expr: histogram_quantile(0.99, sum by (job, le) (rate(dashpot_rpc_duration_seconds_bucket{method=~".*/(IsActive|GetMetrics|GetMetricSpec)"}[5m]))) > 1
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: '{{ `The p99 latency of KEDA requests to {{ $labels.job }} is above 1 second.` }}'
        description: Check source latency, Redis latency and CPU throttling of the Dashpot pods.
    - alert: DashpotDelegateFailing
      expr: sum by (job, delegate) (rate(dashpot_metric_request_duration_seconds_count{delegate!="",code=~"5.."}[5m])) / sum by (job, delegate) (rate(dashpot_metric_request_duration_seconds_count{delegate!=""}[5m])) > 0.5
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: '{{ `More than half of the requests from {{ $labels.job }} to delegate {{ $labels.delegate }} fail.` }}'
        description: HPAs cannot read that adapter's metrics. Check its pods and its entry in adapter.delegates.
{{- end }}
