# A node is drained for maintenance while a disruption budget protects the application.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: drain
  labels: {suite: smoke}
  annotations:
    description: nodes are drained one after the other, and a disruption budget holds
spec:
  cluster:
    nodePools: [{name: node, count: 3, zones: [a, b, c]}]
  steps:
  - name: up
    at: 0s
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 6
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers:
            - name: web
              image: registry.example/web:1
              resources: {requests: {cpu: 500m}}
              readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 2}
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: web}
      spec:
        minAvailable: 5
        selector: {matchLabels: {app: web}}
  - name: ready
    wait: >-
      get('Deployment', 'default/web').status.availableReplicas == 6 &&
      get('PodDisruptionBudget', 'default/web').status.disruptionsAllowed == 1
    within: 3m
  - {name: first, kubectl: drain node-0 --ignore-daemonsets, within: 3m}
  - {name: second, kubectl: drain node-1 --ignore-daemonsets, within: 3m}
  - {name: back, kubectl: [uncordon node-0, uncordon node-1]}
  expect:
  - name: the budget holds
    always: list('Pod', 'default', 'app=web').filter(p, p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')).size() >= 5
    from: ready
    outsideFaults: {}
  - name: the drained nodes are empty
    eventually: list('Pod', 'default', 'app=web').all(p, p.spec.nodeName == 'node-2')
    after: second
    within: 1s
    outsideFaults: {stopAtFirst: true}
  - name: the application is whole in the end
    eventually: get('Deployment', 'default/web').status.availableReplicas == 6
    after: back
    within: 2m
    stable: 30s
