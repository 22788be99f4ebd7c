# Five brokers leave a reserve during a roll-out. A disruption budget makes drains wait.
# There are nodes for twice as many. Otherwise added brokers take the nodes of restarted ones, and a scale-down then removes them.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: brokers}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 11}]
    images:
      example/broker: {readyAfter: 20s}
  hunt:
    ignore: [stale-endpoints, leaked-replicaset]
  expect:
  - name: two brokers are in sync
    always: >-
      list('Pod', 'default', 'app=broker').filter(p, ready(p) && !has(p.metadata.deletionTimestamp)).size() >= 2
    from: ready
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: broker, labels: {app: broker}}
      spec:
        replicas: 5
        podManagementPolicy: Parallel
        selector: {matchLabels: {app: broker}}
        template:
          metadata: {labels: {app: broker}}
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: broker}}}
            containers:
            - name: broker
              image: example/broker:1
              ports: [{containerPort: 8080}]
              resources: {requests: {cpu: 100m, memory: 128Mi}}
              readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: broker}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app: broker}}}
  - name: ready
    wait: list('Pod', 'default', 'app=broker').filter(p, ready(p) && !has(p.metadata.deletionTimestamp)).size() >= 5
    within: 5m
