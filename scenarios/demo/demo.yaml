# The scenario of `make demo`. Change it, and run it again with: fauxkube run scenarios/demo/demo.yaml
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: demo
  annotations:
    description: 30 pods start on six nodes, and then one node crashes
spec:
  seeds: 1
  cluster:
    nodePools: [{name: node, count: 6, zones: [a, b, c]}]
  steps:
  - {name: deploy, kubectl: create deployment web --image=web:1 --replicas=30}
  - {name: ready, kubectl: rollout status deployment/web}
  - name: crash
    after: ready+1m
    chaos: {kind: NodeChaos, spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}}
  expect:
  - name: at least 24 pods are available
    always: get('Deployment', 'default/web').status.availableReplicas >= 24
    from: ready
  measure:
  # Scheduling latency: the time from the creation of a pod until it has a node.
  - {metric: create_to_schedule, percentile: 50, max: 100ms}
  - {metric: create_to_schedule, percentile: 99, max: 1s}
  # Convergence: the time from a step until all objects stay in their desired state. Pods tolerate a lost node for five minutes.
  - {metric: convergence_seconds, fault: deploy, max: 30s}
  - {metric: convergence_seconds, fault: crash, max: 7m}
