# An application with two replicas has a disruption budget that requires both. A node must be emptied for maintenance, and the drain
# waits for as long as nobody changes the budget: each eviction is refused, although another node has room for the pod.
#
# Lesson: a budget must leave room for one disruption. Write maxUnavailable: 1, which still fits after the application is scaled.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: blocked-drain
  annotations:
    description: a disruption budget that allows no eviction blocks a drain until the budget is changed
spec:
  cluster:
    nodePools: [{name: node, count: 2}]
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 2
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - weight: 100
                  podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}
            containers:
            - name: web
              image: registry.example/web:1
              readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 2}
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: web}
      spec:
        minAvailable: 2
        selector: {matchLabels: {app: web}}
  - {name: ready, wait: "get('PodDisruptionBudget', 'default/web').status.currentHealthy == 2", within: 2m}
  - {name: drain, at: 1m, kubectl: drain node-0 --ignore-daemonsets, within: 30m}
  - {name: change, at: 11m, kubectl: "patch pdb web -p '{\"spec\":{\"minAvailable\":null,\"maxUnavailable\":1}}'"}
  expect:
  - name: no pod is evicted until the budget is changed
    always: list('Pod', 'default', 'app=web').exists(p, p.spec.nodeName == 'node-0' && !has(p.metadata.deletionTimestamp))
    from: ready
    until: change
  - name: then the pod moves within a minute
    eventually: >-
      list('Pod', 'default', 'app=web').all(p, p.spec.nodeName == 'node-1') && get('Deployment', 'default/web').status.availableReplicas == 2
    after: change
    within: 1m
    stable: 1m
    outsideFaults: {recovery: 11m, stopAtFirst: true} # An operation can uncordon the node while the drain waits.
  hunt: # A fault at any earlier time can move both pods to node-1 for good.
    ignore:
    - no pod is evicted until the budget is changed
    - drain # node-0 stays cordoned, so the pods of node-1 have nowhere to go.
