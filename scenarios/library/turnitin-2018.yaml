# Turnitin, July 2018. The load balancer before the API servers got new addresses. Half of the kubelets had connections to an old one, which
# nobody answered any more, and kept using them until TCP gave up after 15 minutes. Meanwhile, their nodes counted as dead, although
# nothing was wrong with them, and their pods were taken out of service and replaced.
#
# The simulated kubelets are those of v1.36, which notice a dead connection. Therefore, half of the nodes are first cut off from the API servers
# for 15 minutes, which looks the same from there. Then the host of an API server dies, and leaves dead connections behind: the
# kubelets ask after 30 s of silence, wait for 15 s, and connect to another server. No pod is replaced.
#
# Lesson: clients must check idle connections. Kubernetes' own do since v1.20; see to it that agents and operators do, too.
# Source: "Kubernetes and the Menace ELB, the tale of an outage", Dominic Gunn, Turnitin.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: turnitin-2018
  labels: {suite: outages}
  annotations:
    description: kubelets can't reach the API for 15 minutes, and healthy pods are replaced; dead connections are noticed in time
spec:
  timeout: 1h
  cluster:
    controlPlane: {apiservers: 3, etcd: 3}
    nodePools: [{name: node, count: 6}]
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 12
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec: {containers: [{name: main, image: "registry.example/web:1"}]}
  - {name: ready, kubectl: rollout status deployment/web}
  - name: stuck
    after: ready+1m
    chaos:
      kind: NetworkChaos
      spec: {action: partition, mode: all, duration: 15m, selector: {nodes: [node-0, node-1, node-2]}, target: {mode: all, selector: {nodes: [cp-*]}}}
  - {name: over, after: stuck+17m, wait: "get('Deployment', 'default/web').status.availableReplicas == 12", within: 5m}
  - {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, mode: all, duration: 15m, selector: {nodes: [cp-0]}}}}
  - {name: end, after: crash+17m, wait: "true"}
  expect:
  - name: half of the pods are taken out of service
    eventually: get('Deployment', 'default/web').status.availableReplicas == 6
    after: stuck
    within: 90s
  - name: and replaced, although they run
    eventually: list('Pod', 'default', 'app=web').filter(p, has(p.metadata.deletionTimestamp)).size() == 6
    after: stuck
    within: 8m
  - name: when a server dies, kubelets find another one in time
    always: list('Pod', 'default', 'app=web').size() == 12
    from: over
    outsideFaults: {}
