# Datadog, 8 March 2023. A security update of systemd was installed on all hosts within the same hour, in every region and cloud. It restarted
# systemd-networkd, which deleted the routing rules of the pods' network. More than half of all nodes were offline at once.
#
# Here, 60 % of the nodes lose the network at once, wherever they are. That the pods are spread over zones does not help, and the nodes that are
# left have no room for them. Then the zones lose the network one after the other, and two thirds of the pods always serve.
#
# Lesson: whatever changes hosts must take one zone after the other, also updates that install themselves.
# Source: "2023-03-08 Incident: A Deep Dive into the Platform-level Impact", Laurent Bernaille, Datadog.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: datadog-2023
  labels: {suite: outages}
  annotations:
    description: an update takes 60 % of all nodes offline at once, and then one zone after the other
spec:
  timeout: 1h
  cluster:
    nodePools: [{name: node, count: 15, zones: [a, b, c], capacity: {cpu: "4", memory: 16Gi}}]
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: intake}
      spec:
        replicas: 15
        selector: {matchLabels: {app: intake}}
        template:
          metadata: {labels: {app: intake}}
          spec:
            containers: [{name: main, image: "registry.example/intake:1", resources: {requests: {cpu: "3"}}}]
  - {name: ready, kubectl: rollout status deployment/intake}
  - name: everywhere
    after: ready+1m
    chaos: {kind: NetworkChaos, spec: {action: partition, mode: fixed-percent, value: "60", duration: 10m, selector: {nodes: [node-*]}}}
  - {name: healed, after: everywhere+12m, wait: "get('Deployment', 'default/intake').status.availableReplicas == 15", within: 5m}
  - name: a
    chaos:
      kind: NetworkChaos
      spec: {action: partition, mode: all, duration: 3m, selector: {nodeSelectors: {pool: node, topology.kubernetes.io/zone: a}}}
  - name: b
    after: a+5m
    chaos:
      kind: NetworkChaos
      spec: {action: partition, mode: all, duration: 3m, selector: {nodeSelectors: {pool: node, topology.kubernetes.io/zone: b}}}
  - name: c
    after: b+5m
    chaos:
      kind: NetworkChaos
      spec: {action: partition, mode: all, duration: 3m, selector: {nodeSelectors: {pool: node, topology.kubernetes.io/zone: c}}}
  - {name: end, after: c+5m, wait: "true"}
  expect:
  - name: all at once, six of fifteen pods are left
    eventually: get('Deployment', 'default/intake').status.availableReplicas == 6
    after: everywhere
    within: 90s
    stable: 8m
  - name: zone by zone, ten always serve
    always: get('Deployment', 'default/intake').status.availableReplicas >= 10
    from: healed
    outsideFaults: {}
