spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 5
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
  - {type: ContainerResource, containerResource: {name: memory, container: c, target: {type: AverageValue, averageValue: 1}}}
  - {type: Pods, pods: {metric: {name: queue, selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: NotIn, values: [back]}]}}, target: {type: AverageValue, averageValue: 1}}}
  - {type: Object, object: {describedObject: {apiVersion: v1, kind: Service, name: web}, metric: {name: hits}, target: {type: Value, value: 1}}}
  - {type: External, external: {metric: {name: lag}, target: {type: AverageValue, averageValue: 1}}}
  behavior:
    scaleUp: {stabilizationWindowSeconds: 10, selectPolicy: Min, tolerance: 50m, policies: [{type: Pods, value: 1, periodSeconds: 60}]}
    scaleDown: {selectPolicy: Disabled}
status:
  observedGeneration: 1
  lastScaleTime: "2001-01-01T00:00:00Z"
  currentReplicas: 2
  desiredReplicas: 3
  conditions: [{type: Some, status: "True", reason: Why, message: text, lastTransitionTime: "2001-01-01T00:00:00Z", observedGeneration: 1}]
  currentMetrics:
  - type: Resource
    resource: {name: cpu, current: {value: 1, averageValue: 1, averageUtilization: 1}}
    containerResource: {name: cpu, container: c, current: {value: 1}}
    pods: {metric: {name: queue}, current: {value: 1}}
    object: {metric: {name: hits}, current: {value: 1}, describedObject: {kind: Service, name: web}}
    external: {metric: {name: lag}, current: {value: 1}}
---
spec: {scaleTargetRef: {apiVersion: v1, kind: ReplicationController, name: web}, maxReplicas: 1}
---
# stored
spec: {scaleTargetRef: {kind: Deployment, name: web}, minReplicas: 0, maxReplicas: 1, metrics: [{type: External, external: {metric: {name: lag}, target: {type: AverageValue, averageValue: 1}}}]}
