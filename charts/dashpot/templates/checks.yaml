{{/* Validation that the schema cannot express. Renders no objects. */}}
{{- if not (or .Values.scaler.enabled .Values.adapter.enabled) }}
{{- fail "nothing is enabled: set scaler.enabled or adapter.enabled to true" }}
{{- end }}

{{- $redis := list }}
{{- if .Values.redis.url }}{{ $redis = append $redis "redis.url" }}{{ end }}
{{- if .Values.redis.existingSecret }}{{ $redis = append $redis "redis.existingSecret" }}{{ end }}
{{- if .Values.redis.trial.enabled }}{{ $redis = append $redis "redis.trial.enabled" }}{{ end }}
{{- if gt (len $redis) 1 }}
{{- fail (printf "%s are mutually exclusive: set only one" (join " and " $redis)) }}
{{- end }}
{{- range $name, $program := dict "scaler" .Values.scaler "adapter" .Values.adapter }}
{{- if and $program.enabled (gt (int $program.replicaCount) 1) (not $redis) }}
{{- fail (printf "%s.replicaCount is %d, but multiple pods need Redis to share scaling state: set redis.url, redis.existingSecret or (for evaluation) redis.trial.enabled, or set %s.replicaCount to 1" $name (int $program.replicaCount) $name) }}
{{- end }}
{{- end }}

{{- range $name, $program := dict "scaler" .Values.scaler "adapter" .Values.adapter }}
{{- if and $program.enabled (not $program.serviceAccount.create) (not $program.serviceAccount.name) }}
{{- fail (printf "%s.serviceAccount.create is false: set %s.serviceAccount.name to an existing ServiceAccount" $name $name) }}
{{- end }}
{{- end }}
{{- if and .Values.scaler.enabled .Values.adapter.enabled .Values.scaler.serviceAccount.create .Values.adapter.serviceAccount.create (eq (include "dashpot.scalerServiceAccount" .) (include "dashpot.adapterServiceAccount" .)) }}
{{- fail (printf "scaler.serviceAccount and adapter.serviceAccount both create %s: set create to false for one of them, or use different names" (include "dashpot.scalerServiceAccount" .)) }}
{{- end }}
{{- if and .Values.networkPolicy.enabled .Values.prometheus.serviceMonitor.enabled (not .Values.networkPolicy.httpFrom) }}
{{- fail "networkPolicy.httpFrom is empty, so the NetworkPolicy would block the scrapes of prometheus.serviceMonitor: add the Prometheus namespace to it" }}
{{- end }}

{{- range $name, $program := dict "scaler" .Values.scaler "adapter" .Values.adapter }}
{{- $seen := dict }}
{{- range $program.delegates }}
{{- $delegate := printf "%s.delegates: %s" $name .name }}
{{- if hasKey $seen .name }}
{{- fail (printf "%s is listed twice: delegate names must be unique" $delegate) }}
{{- end }}
{{- $_ := set $seen .name true }}
{{- if and .insecureSkipVerify (or .ca .caFile) }}
{{- fail (printf "%s sets both insecureSkipVerify and a CA (ca or caFile): remove one, because insecureSkipVerify ignores the CA" $delegate) }}
{{- end }}
{{- if ne (empty .certFile) (empty .keyFile) }}
{{- fail (printf "%s sets only one of certFile and keyFile: set both, or neither" $delegate) }}
{{- end }}
{{- if and .insecureSkipVerify (not .tokenFile) (not .certFile) }}
{{- fail (printf "%s sets insecureSkipVerify, which would send the ServiceAccount token to an unverified server: use ca or caFile instead, or set tokenFile, or certFile and keyFile" $delegate) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A key that stands twice in an object is refused by Helm, or changes what selects the pods. */}}
{{- $own := include "dashpot.ownLabels" (list . "any") | fromYaml }}
{{- range $name, $labels := dict "additionalLabels" .Values.additionalLabels "scaler.podLabels" .Values.scaler.podLabels "adapter.podLabels" .Values.adapter.podLabels "prometheus.serviceMonitor.labels" .Values.prometheus.serviceMonitor.labels "prometheus.rules.labels" .Values.prometheus.rules.labels "grafana.dashboard.labels" .Values.grafana.dashboard.labels }}
{{- range $key, $_ := $labels }}
{{- if hasKey $own $key }}
{{- fail (printf "%s has %s, which is reserved by the chart: choose another key" $name $key) }}
{{- end }}
{{- if and (ne $name "additionalLabels") (hasKey $.Values.additionalLabels $key) }}
{{- fail (printf "%s and additionalLabels both have %s: remove it from one of them" $name $key) }}
{{- end }}
{{- end }}
{{- end }}

{{- with .Values.redis.tls }}
{{- if and (or .certKey .keyKey) (not (and .certKey .keyKey .existingSecret)) }}
{{- fail "the Redis client certificate is incomplete: set redis.tls.existingSecret, redis.tls.certKey and redis.tls.keyKey" }}
{{- end }}
{{- if and (or .existingSecret .serverName) (not $.Values.redis.existingSecret) (not (hasPrefix "rediss" $.Values.redis.url)) }}
{{- fail "redis.tls is set, but the Redis URL does not use TLS: start redis.url with rediss" }}
{{- end }}
{{- end }}

{{- if and .Values.httpTLS .Values.scaler.enabled (not .Values.scaler.tls.existingSecret) }}
{{- fail "httpTLS is set without scaler.tls.existingSecret: set it to the Secret that holds the scaler's certificate" }}
{{- end }}
{{- if and .Values.httpTLS .Values.prometheus.serviceMonitor.enabled (not .Values.prometheus.serviceMonitor.tlsConfig) }}
{{- fail "prometheus.serviceMonitor.tlsConfig is empty, but httpTLS requires it: set ca and serverName, or insecureSkipVerify" }}
{{- end }}

{{- if .Values.adapter.enabled }}
{{- if and .Values.certificates.existingSecret .Values.certificates.certManager.enabled }}
{{- fail "certificates.existingSecret and certificates.certManager.enabled are mutually exclusive: set only one" }}
{{- end }}
{{- if and .Values.certificates.existingSecret .Values.adapter.apiService.create (not .Values.certificates.caBundle) }}
{{- fail "certificates.caBundle is empty: set it to the CA that signed certificates.existingSecret, so that the API server can verify the adapter" }}
{{- end }}
{{- if and .Values.certificates.caBundle (not .Values.certificates.existingSecret) }}
{{- fail "certificates.caBundle is set without certificates.existingSecret: set both, or remove caBundle to use a generated certificate" }}
{{- end }}
{{- /* Every cluster has this one: without it there is no cluster to ask. */}}
{{- $asked := lookup "apiregistration.k8s.io/v1" "APIService" "" "v1.apps" }}
{{- if not (or $asked .Values.adapter.apiService.create .Values.certificates.existingSecret .Values.certificates.certManager.enabled) }}
{{- fail "cannot reuse the generated adapter certificate without cluster access (helm template, Argo CD), so it would stop matching the caBundle of your APIService: set certificates.certManager.enabled=true or certificates.existingSecret" }}
{{- end }}
{{- if .Values.adapter.apiService.create }}
{{- $name := printf "v1beta1.%s" .Values.adapter.apiGroup }}
{{- if not (or $asked .Values.adapter.apiService.takeOver) }}
{{- fail (printf "cannot check who owns APIService %s without cluster access (helm template, Argo CD): set adapter.apiService.create=false to manage it yourself, or adapter.apiService.takeOver=true to let the chart create or replace it; this also applies with delegates" $name) }}
{{- end }}
{{- $found := lookup "apiregistration.k8s.io/v1" "APIService" "" $name | default dict }}
{{- $service := dig "spec" "service" dict $found | default dict }}
{{- $release := dig "metadata" "annotations" "meta.helm.sh/release-name" "" $found }}
{{- $chart := dig "metadata" "labels" "helm.sh/chart" "" $found }}
{{- /* A release may have renamed its Service; Helm's annotation still knows it then. The
       chart's name tells it from another chart of the same release. */}}
{{- $renamed := and (eq $release .Release.Name) (hasPrefix (printf "%s-" .Chart.Name) $chart) }}
{{- $ours := and (eq (get $service "namespace") .Release.Namespace) (or (eq (get $service "name") (include "dashpot.adapter" .)) $renamed) }}
{{- $host := printf "%s.%s" (get $service "name") (get $service "namespace") }}
{{- $delegated := false }}
{{- range .Values.adapter.delegates }}
{{- $to := urlParse .url | dig "host" "" | splitList ":" | first }}
{{- if or (eq $to $host) (eq $to (printf "%s.svc" $host)) (hasPrefix (printf "%s.svc." $host) $to) }}{{ $delegated = true }}{{ end }}
{{- end }}
{{- if and $service (not $ours) (not .Values.adapter.apiService.takeOver) (not $delegated) }}
{{- fail (printf "APIService %s belongs to %s/%s, and every HPA that reads its metrics (with KEDA, every ScaledObject) would lose them if Dashpot replaced it: add https://%s:443 to adapter.delegates to forward those requests (docs/tasks/other-adapters.md), or set adapter.apiService.takeOver=true to drop them; both require helm --take-ownership" $name (get $service "namespace") (get $service "name") $host) }}
{{- end }}
{{- end }}
{{- end }}
