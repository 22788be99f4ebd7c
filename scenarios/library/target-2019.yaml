# Target, January 2019. A Kafka cluster could hardly be reached for hours. All applications sent their logs there by sidecars, which now kept the
# nodes so busy that Docker daemons stopped answering. Kubernetes moved the pods of these nodes to others, which could not bear them
# either, and so on. 2,000 workloads left the names of 41,000 pods in the service registry, which failed next.
#
# Here, the container runtime of one node hangs. By what its seven pods request, the other nodes have room for them, but not by what they use.
# Memory runs out in place of CPU time, which simulated containers don't take from each other. Kubelets evict pods, and these
# overload the next node, for as long as the first one is missing. The same application with honest requests lacks seven pods, and no more.
#
# Lesson: request what pods use, so that a lost node costs its own pods only. Small clusters limit the damage further.
# Source: "On Infrastructure at Scale: A Cascading Failure of Distributed Systems", Dan Woods, Target.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: target-2019
  labels: {suite: outages}
  annotations:
    description: the pods of one broken node overload the next node, until all are
spec:
  timeout: 1h
  cluster:
    nodePools:
    - {name: packed, count: 5, capacity: {cpu: "16", memory: 8Gi}, kubeletConfiguration: {evictionPressureTransitionPeriod: 30s}}
    - {name: honest, count: 5, capacity: {cpu: "16", memory: 8Gi}, kubeletConfiguration: {evictionPressureTransitionPeriod: 30s}}
    images:
      "tap/app:1": {startup: 2s, termination: 2s, usage: {memory: 1Gi}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: packed}
      spec:
        replicas: 35
        selector: {matchLabels: {app: packed}}
        template:
          metadata: {labels: {app: packed}}
          spec:
            nodeSelector: {pool: packed}
            containers: [{name: main, image: "tap/app:1", resources: {requests: {memory: 256Mi}}}]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: honest}
      spec:
        replicas: 35
        selector: {matchLabels: {app: honest}}
        template:
          metadata: {labels: {app: honest}}
          spec:
            nodeSelector: {pool: honest}
            containers: [{name: main, image: "tap/app:1", resources: {requests: {memory: 1Gi}}}]
  - {name: ready, wait: "ready(get('Deployment', 'default/packed')) && ready(get('Deployment', 'default/honest'))", within: 3m}
  - {name: hang, chaos: {kind: RuntimeChaos, spec: {action: hang, mode: all, duration: 15m, selector: {nodes: [packed-0, honest-0]}}}}
  - {name: back, after: hang+15m, wait: "ready(get('Deployment', 'default/packed')) && ready(get('Deployment', 'default/honest'))", within: 15m}
  - {name: end, after: back+3m, wait: "true"}
  expect:
  - name: every other node runs out of memory
    eventually: list('Node', '', 'pool=packed').filter(n, n.status.conditions.exists(c, c.type == 'MemoryPressure' && c.status == 'True')).size() == 4
    after: hang
    within: 10m
  - name: the seven pods of the broken node cost thirty others
    eventually: list('Pod', 'default', 'app=packed').filter(p, p.status.reason == 'Evicted').size() >= 30
    after: hang
    within: 15m
    outsideFaults: {stopAtFirst: true}
  - name: with honest requests, nobody is evicted
    never: list('Pod', 'default', 'app=honest').exists(p, p.status.reason == 'Evicted')
    outsideFaults: {}
  - name: and only the pods of the broken node are missing
    always: get('Deployment', 'default/honest').status.availableReplicas >= 28
    from: ready
    outsideFaults: {}
