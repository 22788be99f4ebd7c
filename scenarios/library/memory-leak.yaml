# A cache leaks memory. It has requested 2Gi, and has no limit. When the node runs out of memory, the kubelet first evicts a web server,
# which uses less than the cache: the server has requested nothing, so that all its memory counts as excess, while only what the
# cache uses beyond 2Gi does. For five minutes after that, the node accepts no new pods, and the server is missing.
#
# Then the cache gets a limit. It still leaks, but now only its own container is killed and restarted.
#
# Lesson: request the memory that a pod needs, and limit it. Otherwise, its neighbours pay for a leak.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: memory-leak
  annotations:
    description: a leak in a pod without a memory limit evicts its neighbour; with a limit, it does not
spec:
  timeout: 1h
  acceptUnready: [pod/default/cache-*] # It is killed again and again, which is the point.
  cluster:
    nodePools: [{name: n, count: 1, capacity: {cpu: "4", memory: 4Gi}}]
    images:
      "shop/cache:1": {termination: 10s, usage: {memory: {0s: 1Gi, 20m: 5Gi}}}
      "shop/web:1": {termination: 10s, usage: {memory: 500Mi}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: cache}
      spec:
        strategy: {type: Recreate}
        selector: {matchLabels: {app: cache}}
        template:
          metadata: {labels: {app: cache}}
          spec: {containers: [{name: cache, image: "shop/cache:1", resources: {requests: {memory: 2Gi}}}]}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 3
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec: {containers: [{name: web, image: "shop/web:1"}]}
  - {name: ready, kubectl: rollout status deployment/web}
  - {name: evicted, wait: "list('Pod', 'default', 'app=web').exists(p, p.status.reason == 'Evicted')", within: 15m, outsideFaults: {}}
  - name: limit
    kubectl: >-
      patch deployment cache -p '{"spec":{"template":{"spec":{"containers":[{"name":"cache","resources":{"limits":{"memory":"2Gi"}}}]}}}}'
  - name: back
    after: limit+1m
    wait: get('Deployment', 'default/web').status.availableReplicas == 3 && get('Deployment', 'default/cache').status.availableReplicas == 1
    within: 10m
  expect:
  - name: the leak itself is not evicted
    never: list('Pod', 'default', 'app=cache').exists(p, p.status.reason == 'Evicted')
    outsideFaults: {}
  - name: the node is under pressure for five minutes
    eventually: get('Node', 'n-0').status.conditions.exists(c, c.type == 'MemoryPressure' && c.status == 'True')
    after: evicted
    within: 15s
  - name: with a limit, only the leak is killed
    eventually: list('Pod', 'default', 'app=cache').exists(p, p.status.containerStatuses.exists(c, c.lastState.terminated.reason == 'OOMKilled'))
    after: back
    within: 10m
    stable: 20m
    outsideFaults: {}
  - name: the neighbours stay
    always: get('Deployment', 'default/web').status.availableReplicas == 3
    from: back
    outsideFaults: {recovery: 6m} # The only node accepts no pods for five minutes after it was under pressure.
