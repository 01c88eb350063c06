kind: ScaledObject
metadata: {name: abrupt}
spec:
  scaleTargetRef: {name: abrupt}
  maxReplicaCount: 10
  cooldownPeriod: 120 # want short-cooldown: up to 6 replicas
  polingInterval: 5 # want unknown-field: rename it to pollingInterval
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleDown: {stabilizationWindowSeconds: 60, policies: [{type: Pods, value: 2, periodSeconds: 60}]}
  triggers:
  - type: redis
    metadata:
      address: redis:6379
      listName: jobs
      enableTLS: "true"
      listLenght: "5" # want unknown-key: change it to listLength
      cooldownPeriod: "5" # want unknown-key: spec.cooldownPeriod
  - {type: external, metadata: {scalerAddress: "other:9090", source: theirs}}
---
kind: ScaledObject
metadata: {name: gradual}
spec:
  scaleTargetRef: {name: gradual}
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleDown: {stabilizationWindowSeconds: 600}}}}
  triggers:
  - {type: kafka, metadata: {}}
  - {type: external-push, metadata: {scalerAddress: "dashpot:9090", source: scaledobject}}
---
kind: ScaledObject
metadata: {name: types}
spec:
  cooldownPeriod: 5m # want invalid-value: integer
  triggers:
  - metadata:
      value: 5 # want invalid-value: "5"
      tls: yes # want invalid-value: "yes"
---
kind: ScaledObject
metadata: {name: cpu}
spec: # want cannot-activate: minReplicaCount
  scaleTargetRef: {name: cpu}
  idleReplicaCount: 0 # want invalid-value: below minReplicaCount
  triggers: [{type: cpu, metricType: Utilization, metadata: {value: "60"}}]
---
kind: ScaledObject
metadata: {name: patch}
spec: {maxReplicaCount: 3} # want incomplete: kustomize
---
kind: ScaledObject
metadata: {name: dashpot, namespace: shop}
spec: # want hpa-not-transparent: is not set # want step-within-tolerance: from 20 to 19
  scaleTargetRef: {name: dashpot}
  triggers:
  - type: external-push
    metadata:
      scalerAddress: dashpot:9090
      source: redis
      address: redis:6379 # want short-host: NAME.shop
      listName: jobs
      behavior: "scaleDown: {policies: [{type: Pods, value: 1, periodSeconds: 60}]}"
  - type: external-push
    metadata:
      scalerAddress: dashpot:9090
      source: redis
      hostFromEnv: HOST
      portFromEnv: PORT
      listName: jobs
      listLength: many # want invalid-trigger: set it to a number
      behavior: |
        scaleDown:
          selectPolicy: Least # want invalid-trigger: Max, Min
  - type: external
    authenticationRef: {name: has-the-address}
    metadata: {scalerAddress: "dashpot:9090", source: redis, listName: jobs}
  - type: external
    authenticationRef: {name: has-the-credentials}
    metadata: {scalerAddress: "dashpot:9090", source: prometheus, serverAddress: "https://p.example", query: up, threshold: "1", authModes: "tls,basic"}
---
kind: ScaledObject
metadata: {name: built-in}
spec:
  scaleTargetRef: {name: built-in}
  triggers:
  - {type: cron, metadata: {timezone: Europe/Berln, start: 0 8 * * *, end: 0 18 * * *, desiredReplicas: "3"}} # want trigger-setting: timezone
  - {type: redis, metadata: {address: "redis://r.s:6379", listName: j}} # want trigger-setting: address
  - {type: prometheus, metadata: {serverAddress: "http://p.s", query: up}, authenticationRef: {name: a}} # want trigger-setting: threshold
  - {type: redis, metadata: {listName: j}, authenticationRef: {name: has-the-address}}
  - {type: redis, metadata: {addressFromEnv: ADDRESS, passwordFromEnv: PASSWORD, listName: j}}
  - {type: reddis, metadata: {}} # want invalid-trigger: change it to redis
  - {type: bullmq, metadata: {}} # want invalid-trigger: external-push, with source: bullmq
  - {type: nsq, metadata: {}}
  - {type: external-push, metadata: {scalerAddress: dashpot, source: scaledobject}} # want trigger-setting: host:port
---
kind: Scaledobject # want invalid-value: change it to ScaledObject
---
kind: ScaledObject
metadata: {name: untyped}
spec:
  scaleTargetRef: {name: untyped}
  minReplicaCount: 1
  triggers:
  - {type: cpu, metadata: {value: "60"}} # want invalid-trigger: metricType
  - {type: memory, metadata: {type: Utilization, value: "60"}} # want trigger-setting: KEDA 2.18
