apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: crash
  annotations: {description: "Is the shop whole again within 5m48s after it loses a node?"}
spec:
  cluster: {nodePools: [{name: node, count: 4, zones: [a, b]}]}
  steps:
  - {name: up, kubectl: create deployment web --image=shop/web:1 --replicas=4}
  - {name: ready, kubectl: rollout status deployment/web}
  - {name: crash, after: ready+30s, chaos: {kind: NodeChaos, spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}}}
  measure:
  - {metric: convergence_seconds, fault: crash, max: 5m48s}
  - {objective: pod-startup-latency}
  expect:
  - {name: two replicas always serve, always: "get('Deployment', 'default/web').status.availableReplicas >= 2", from: ready}
