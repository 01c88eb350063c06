# KEDA's client certificate and the CA that verifies Dashpot. Create the Secret dashpot-client
# in the ScaledObject's namespace as described in docs/tasks/mtls.md.
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: dashpot-client
spec:
  secretTargetRef:
  - {parameter: caCert, name: dashpot-client, key: ca.crt}
  - {parameter: tlsClientCert, name: dashpot-client, key: tls.crt}
  - {parameter: tlsClientKey, name: dashpot-client, key: tls.key}
