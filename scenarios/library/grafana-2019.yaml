# Grafana Labs, July 2019. Pods that hold metrics in memory, ingesters, had no priority. A PriorityClass became the default for new pods,
# and a new customer got ingesters. There was no room for them, so that one preempted an old ingester. The ReplicaSet replaced that one,
# and the new pod had the new default, too: it preempted the next old one, and so on, until all had gone.
#
# Here, a new customer comes to two groups of full nodes. In one, the ingesters have no priority, and all of them are lost. In the other,
# they got a high priority before there was a default, and all stay: the customer has to wait for a new node.
#
# Lesson: give running pods their priorities before you set a default, or let the default have preemptionPolicy: Never.
# Source: "How a Production Outage Was Caused Using Kubernetes Pod Priorities", Grafana Labs.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: grafana-2019
  labels: {suite: outages}
  annotations:
    description: a new default priority lets pods preempt each other until all old ones are gone
spec:
  acceptUnready: [deployment/default/ingester, deployment/default/customer-of-protected] # They lack room for one pod.
  cluster:
    nodePools:
    - {name: open, count: 2, capacity: {cpu: "16", memory: 64Gi}}
    - {name: protected, count: 2, capacity: {cpu: "16", memory: 64Gi}}
    images:
      "cortex/ingester:1": {startup: 10s, termination: 20s}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: {name: high}
      value: 100000
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ingester}
      spec:
        replicas: 8
        selector: {matchLabels: {app: ingester}}
        template:
          metadata: {labels: {app: ingester}}
          spec:
            nodeSelector: {pool: open}
            containers: [{name: main, image: "cortex/ingester:1", resources: {requests: {cpu: "4", memory: 15Gi}}}]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: protected-ingester}
      spec:
        replicas: 8
        selector: {matchLabels: {app: protected-ingester}}
        template:
          metadata: {labels: {app: protected-ingester}}
          spec:
            priorityClassName: high
            nodeSelector: {pool: protected}
            containers: [{name: main, image: "cortex/ingester:1", resources: {requests: {cpu: "4", memory: 15Gi}}}]
  - {name: ready, wait: "ready(get('Deployment', 'default/ingester')) && ready(get('Deployment', 'default/protected-ingester'))", within: 2m}
  - name: default
    kubectl: apply -f -
    manifest: |
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: {name: medium}
      value: 1000
      globalDefault: true
  - name: customer
    after: default+1m
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: customer}
      spec:
        selector: {matchLabels: {app: customer}}
        template:
          metadata: {labels: {app: customer}}
          spec:
            nodeSelector: {pool: open}
            containers: [{name: main, image: "cortex/ingester:1", resources: {requests: {cpu: "4", memory: 15Gi}}}]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: customer-of-protected}
      spec:
        selector: {matchLabels: {app: customer-of-protected}}
        template:
          metadata: {labels: {app: customer-of-protected}}
          spec:
            nodeSelector: {pool: protected}
            containers: [{name: main, image: "cortex/ingester:1", resources: {requests: {cpu: "4", memory: 15Gi}}}]
  expect:
  - name: one new pod costs all eight old ones
    eventually: list('Pod', 'default', 'app=ingester').all(p, p.spec.priority == 1000)
    after: customer
    within: 5m
    stable: 2m
    outsideFaults: {stopAtFirst: true}
  - name: for a while, nothing is left that serves
    eventually: get('Deployment', 'default/ingester').status.availableReplicas == 0
    after: customer
    within: 5m
  - name: ingesters with a high priority all stay
    always: get('Deployment', 'default/protected-ingester').status.availableReplicas == 8
    from: ready
    outsideFaults: {}
  hunt: # The nodes are full on purpose: there is no room for a roll-out.
    without: [roll-out]
    acceptUnready: [deployment/default/customer]
