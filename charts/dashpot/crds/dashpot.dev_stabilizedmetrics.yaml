---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.21.0
  name: stabilizedmetrics.dashpot.dev
spec:
  group: dashpot.dev
  names:
    categories:
    - dashpot
    kind: StabilizedMetric
    listKind: StabilizedMetricList
    plural: stabilizedmetrics
    shortNames:
    - smetric
    singular: stabilizedmetric
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: The type of the first trigger
      jsonPath: .spec.triggers[*].type
      name: Trigger
      type: string
    - description: The metric value of the trigger that needs the most replicas
      jsonPath: .status.lastDecision.reading
      name: Reading
      type: string
    - description: Desired replicas
      jsonPath: .status.lastDecision.replicas
      name: Replicas
      type: integer
    - description: Whether the workload should have at least one replica
      jsonPath: .status.lastDecision.active
      name: Active
      type: boolean
    - description: The reason of the condition ScalingActive
      jsonPath: .status.conditions[?(@.type=="ScalingActive")].reason
      name: Reason
      type: string
    - description: The decision's reason in one sentence
      jsonPath: .status.lastDecision.why
      name: Why
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          StabilizedMetric defines an external metric. A HorizontalPodAutoscaler (HPA)
          in the same namespace references it by name in
          spec.metrics[].external.metric.name. With behavior, its value is the desired
          replicas times the HPA's averageValue. Without behavior, it is the trigger's
          metric value. A KEDA trigger of type external or external-push references it
          with the metadata "metric: NAME".
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec defines the triggers and the scaling behavior.
            properties:
              behavior:
                description: |-
                  behavior sets stabilization windows, scaling policies and tolerances, in the
                  format of an HPA's spec.behavior. Dashpot applies them and keeps their state
                  across restarts. {} selects all defaults. If absent, metric values pass
                  through and the HPA's own behavior applies. If set, turn off the HPA's own
                  in both scaleUp and scaleDown: stabilizationWindowSeconds 0, one policy of
                  100000 Pods per 1 second and, if the cluster supports the field, tolerance
                  "0".
                properties:
                  scaleDown:
                    default: {}
                    description: |-
                      scaleDown has the rules for scaling down. By default the workload scales to
                      the highest recommendation of the last 300 seconds, with no rate limit.
                    properties:
                      policies:
                        default:
                        - periodSeconds: 15
                          type: Percent
                          value: 100
                        description: |-
                          policies lists from 1 to 16 limits on the scale-down rate. Defaults to 100
                          percent every 15 seconds.
                        items:
                          description: RatePolicy limits the change in a period.
                          properties:
                            periodSeconds:
                              description: periodSeconds is the period's length in
                                seconds, from 1 to 1800.
                              format: int32
                              maximum: 1800
                              minimum: 1
                              type: integer
                            type:
                              description: |-
                                type is the unit of value: Pods, or Percent of the replicas at the start of
                                the period.
                              enum:
                              - Pods
                              - Percent
                              type: string
                            value:
                              description: value is the largest change per period,
                                from 1 to 1000000.
                              format: int32
                              maximum: 1000000
                              minimum: 1
                              type: integer
                          required:
                          - periodSeconds
                          - type
                          - value
                          type: object
                        maxItems: 16
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: atomic
                      selectPolicy:
                        default: Max
                        description: |-
                          selectPolicy selects the scaling policy that allows the largest change (Max,
                          the default) or the smallest (Min). Disabled turns off scaling in this
                          direction.
                        enum:
                        - Max
                        - Min
                        - Disabled
                        type: string
                      stabilizationWindowSeconds:
                        default: 300
                        description: |-
                          stabilizationWindowSeconds is how many seconds of past recommendations are
                          considered, from 0 to 3600. The highest is used. Defaults to 300.
                        format: int32
                        maximum: 3600
                        minimum: 0
                        type: integer
                      tolerance:
                        anyOf:
                        - type: integer
                        - type: string
                        default: "0.1"
                        description: |-
                          tolerance is the fraction by which the metric value may fall below the
                          target without scaling down: a quoted number or quantity from 0 to 1000000.
                          Defaults to "0.1" (10 percent).
                        maxLength: 32
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: must be a quoted number or quantity from 0 to 1000000,
                            such as "0.1" or 100m
                          rule: string(self).matches('^[+-]?([0-9]+[.]?[0-9]*|[.][0-9]+)([numkM]|[eE][+-]?[0-9]{1,2})?$')
                            && isQuantity(string(self)) && !quantity(string(self)).isLessThan(quantity('0'))
                            && !quantity(string(self)).isGreaterThan(quantity('1000000'))
                    type: object
                  scaleUp:
                    default: {}
                    description: |-
                      scaleUp has the rules for scaling up. By default the workload doubles or
                      adds 4 pods every 15 seconds, whichever is more, with no stabilization
                      window.
                    properties:
                      policies:
                        default:
                        - periodSeconds: 15
                          type: Pods
                          value: 4
                        - periodSeconds: 15
                          type: Percent
                          value: 100
                        description: |-
                          policies lists from 1 to 16 limits on the scale-up rate. Defaults to 4 pods
                          or 100 percent every 15 seconds.
                        items:
                          description: RatePolicy limits the change in a period.
                          properties:
                            periodSeconds:
                              description: periodSeconds is the period's length in
                                seconds, from 1 to 1800.
                              format: int32
                              maximum: 1800
                              minimum: 1
                              type: integer
                            type:
                              description: |-
                                type is the unit of value: Pods, or Percent of the replicas at the start of
                                the period.
                              enum:
                              - Pods
                              - Percent
                              type: string
                            value:
                              description: value is the largest change per period,
                                from 1 to 1000000.
                              format: int32
                              maximum: 1000000
                              minimum: 1
                              type: integer
                          required:
                          - periodSeconds
                          - type
                          - value
                          type: object
                        maxItems: 16
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: atomic
                      selectPolicy:
                        default: Max
                        description: |-
                          selectPolicy selects the scaling policy that allows the largest change (Max,
                          the default) or the smallest (Min). Disabled turns off scaling in this
                          direction.
                        enum:
                        - Max
                        - Min
                        - Disabled
                        type: string
                      stabilizationWindowSeconds:
                        default: 0
                        description: |-
                          stabilizationWindowSeconds is how many seconds of past recommendations are
                          considered, from 0 to 3600. The lowest is used. Defaults to 0.
                        format: int32
                        maximum: 3600
                        minimum: 0
                        type: integer
                      tolerance:
                        anyOf:
                        - type: integer
                        - type: string
                        default: "0.1"
                        description: |-
                          tolerance is the fraction by which the metric value may exceed the target
                          without scaling up: a quoted number or quantity from 0 to 1000000. Defaults
                          to "0.1" (10 percent).
                        maxLength: 32
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: must be a quoted number or quantity from 0 to 1000000,
                            such as "0.1" or 100m
                          rule: string(self).matches('^[+-]?([0-9]+[.]?[0-9]*|[.][0-9]+)([numkM]|[eE][+-]?[0-9]{1,2})?$')
                            && isQuantity(string(self)) && !quantity(string(self)).isLessThan(quantity('0'))
                            && !quantity(string(self)).isGreaterThan(quantity('1000000'))
                    type: object
                type: object
              cooldownPeriod:
                default: 300
                description: |-
                  cooldownPeriod is how many seconds to wait after a trigger was last active
                  before scaling to zero, from 0 to 2592000 (30 days). Defaults to 300.
                  Requires behavior and an HPA with minReplicas 0.
                format: int32
                maximum: 2592000
                minimum: 0
                type: integer
              fallback:
                description: |-
                  fallback sets the replica count to use while the triggers keep failing. If
                  absent, the current replicas are held.
                properties:
                  after:
                    description: |-
                      after is how many seconds the triggers must fail before the fallback
                      applies, from 1 to 86400 (one day).
                    format: int32
                    maximum: 86400
                    minimum: 1
                    type: integer
                  behavior:
                    default: currentReplicasIfHigher
                    description: |-
                      behavior selects whether the fallback can only scale up
                      (currentReplicasIfHigher, the default) or also down (static), as in KEDA.
                    enum:
                    - currentReplicasIfHigher
                    - static
                    type: string
                  replicas:
                    description: replicas is the desired replicas during the fallback,
                      from 0 to 1000000.
                    format: int32
                    maximum: 1000000
                    minimum: 0
                    type: integer
                required:
                - after
                - replicas
                type: object
              interval:
                description: |-
                  interval is how many seconds a metric value is cached, from 1 to 300, like
                  KEDA's pollingInterval. Defaults to 5 for Redis and 15 for Prometheus. With
                  several triggers, the longest default applies.
                format: int32
                maximum: 300
                minimum: 1
                type: integer
              maxReplicaCount:
                description: |-
                  maxReplicaCount lowers the HPA's maxReplicas, from 1 to 1000000. Requires
                  behavior.
                format: int32
                maximum: 1000000
                minimum: 1
                type: integer
              minReplicaCount:
                description: |-
                  minReplicaCount raises the HPA's minReplicas, from 0 to 1000000. It must not
                  exceed maxReplicaCount. Requires behavior.
                format: int32
                maximum: 1000000
                minimum: 0
                type: integer
              shadow:
                default: false
                description: |-
                  shadow enables a dry run: the status reports what behavior would decide, but
                  the metric value passes through unchanged. Defaults to false.
                type: boolean
              triggers:
                description: |-
                  triggers lists from 1 to 16 metric sources. The trigger that needs the most
                  replicas is used.
                items:
                  description: Trigger is one metric source.
                  properties:
                    metadata:
                      additionalProperties:
                        type: string
                      description: |-
                        metadata takes the same keys as KEDA's scaler of this type, such as listName
                        or query. Values are strings, so quote numbers: listLength: "5". An empty
                        value counts as absent.
                      maxProperties: 64
                      type: object
                      x-kubernetes-validations:
                      - message: 'source is not allowed in metadata: use the trigger''s
                          type'
                        rule: '!(''source'' in self)'
                      - message: 'type is not allowed in metadata: set it on the trigger'
                        rule: '!(''type'' in self)'
                      - message: 'metric is not allowed in metadata: a StabilizedMetric
                          cannot reference another one'
                        rule: '!(''metric'' in self)'
                      - message: 'behavior is not allowed in metadata: set it in spec,
                          next to triggers'
                        rule: '!(''behavior'' in self)'
                      - message: 'cooldownPeriod is not allowed in metadata: set it
                          in spec, next to triggers'
                        rule: '!(''cooldownPeriod'' in self)'
                      - message: 'interval is not allowed in metadata: set it in spec,
                          next to triggers'
                        rule: '!(''interval'' in self)'
                      - message: 'minReplicaCount is not allowed in metadata: set
                          it in spec, next to triggers'
                        rule: '!(''minReplicaCount'' in self)'
                      - message: 'maxReplicaCount is not allowed in metadata: set
                          it in spec, next to triggers'
                        rule: '!(''maxReplicaCount'' in self)'
                      - message: 'fallback is not allowed in metadata: set it in spec,
                          next to triggers'
                        rule: '!(''fallback'' in self)'
                      - message: 'shadow is not allowed in metadata: set it in spec,
                          next to triggers'
                        rule: '!(''shadow'' in self)'
                      - message: 'a key that ends in FromEnv is not allowed in metadata:
                          put the value in a Secret and name it in secretRef'
                        rule: '!self.exists(k, k.endsWith(''FromEnv''))'
                    secretRef:
                      description: |-
                        secretRef names a Secret in the same namespace. Its credential keys, such as
                        password, are added to the metadata. Other keys are ignored. Setting a key
                        in both places is an error.
                      properties:
                        name:
                          description: name is the Secret's name.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    type:
                      description: |-
                        type is the KEDA trigger type, such as redis, redis-streams or prometheus.
                        An unsupported type is reported in the status.
                      maxLength: 63
                      minLength: 1
                      type: string
                  required:
                  - type
                  type: object
                maxItems: 16
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
            required:
            - triggers
            type: object
            x-kubernetes-validations:
            - fieldPath: .minReplicaCount
              message: must not be above maxReplicaCount
              messageExpression: '''minReplicaCount %d: must not be above maxReplicaCount
                %d''.format([self.minReplicaCount, self.maxReplicaCount])'
              rule: '!has(self.minReplicaCount) || !has(self.maxReplicaCount) || self.minReplicaCount
                <= self.maxReplicaCount'
          status:
            description: |-
              status reports the last decision and any problems. Dashpot's metrics adapter
              writes it.
            properties:
              conditions:
                description: |-
                  conditions describe the last decision. ScalingActive, AbleToScale and
                  ScalingLimited have the same meaning as on a HorizontalPodAutoscaler.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              lastDecision:
                description: lastDecision summarizes the most recent scaling decision.
                properties:
                  active:
                    description: active is true if the workload should have at least
                      one replica.
                    type: boolean
                  currentReplicas:
                    description: currentReplicas is the workload's replica count before
                      the decision.
                    format: int32
                    type: integer
                  horizontalPodAutoscaler:
                    description: horizontalPodAutoscaler is the name of the HPA that
                      uses the metric.
                    type: string
                  reading:
                    description: reading is the metric value of the trigger that needs
                      the most replicas.
                    type: string
                  recommendedReplicas:
                    description: |-
                      recommendedReplicas is the replica count before stabilization windows,
                      scaling policies and bounds are applied.
                    format: int32
                    type: integer
                  replicas:
                    description: replicas is the desired replica count.
                    format: int32
                    type: integer
                  time:
                    description: time is when the decision was made.
                    format: date-time
                    type: string
                  value:
                    description: value is the external metric value that the HPA receives.
                    type: string
                  why:
                    description: why is the decision's reason in one sentence.
                    type: string
                required:
                - time
                - why
                type: object
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'a metric cannot be called status or finalize: Kubernetes reserves
            these names for namespace subresources'
          rule: '!(self.metadata.name in [''status'', ''finalize''])'
    served: true
    storage: true
    subresources:
      status: {}
