{{- if and (.Values.scalerHost).enabled .Values.scalerHost.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "dashpot.scalerHostMetadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "dashpot.selector" (list . "scaler-host") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
  - ports:
    - {port: grpc}
    {{- /* A pod selector cannot match a pod on the host network. */}}
    {{- if not (and .Values.adapter.enabled .Values.adapter.hostNetwork) }}
    from:
    {{- range list "scaler" "adapter" }}
    - podSelector:
        matchLabels: {{- include "dashpot.selector" (list $ .) | nindent 10 }}
    {{- end }}
    {{- end }}
  egress:
  # To any address, because a node-local DNS cache is link-local.
  - ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
  {{- if .Values.scalerHost.networkPolicy.egress }}
  {{- toYaml .Values.scalerHost.networkPolicy.egress | nindent 2 }}
  {{- else if .Values.scalerHost.ambientIdentity }}
  # Cloud identities come from the metadata services.
  - {}
  {{- else }}
  # Everything except link-local addresses and cloud metadata services.
  - to:
    - namespaceSelector: {}
    - ipBlock:
        cidr: 0.0.0.0/0
        except: [169.254.0.0/16, 100.100.100.200/32, 192.0.0.192/32, 168.63.129.16/32]
    - ipBlock:
        cidr: "::/0"
        except: ["fe80::/10", "fd00:ec2::/32", "fd20:ce::/32", "fd00:c1::/32", "fd00:42::/32"]
  {{- end }}
{{- end }}
