# A roll-out starts each new proxy beside the old one.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: edge-proxy}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 3}]
    images:
      example/proxy: {readyAfter: 25s}
  hunt:
    ignore: [stale-endpoints, leaked-replicaset]
  expect:
  - name: a proxy is ready
    always: >-
      list('Pod', 'default', 'app=proxy').filter(p, ready(p) && !has(p.metadata.deletionTimestamp)).size() >= 1
    from: ready
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: proxy, labels: {app: proxy}}
      spec:
        updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
        selector: {matchLabels: {app: proxy}}
        template:
          metadata: {labels: {app: proxy}}
          spec:
            # A node with a full disk rejects other pods, which leads to the known bug daemonset-flood.
            priorityClassName: system-node-critical
            containers:
            - name: proxy
              image: example/proxy:1
              ports: [{containerPort: 8080}]
              resources: {requests: {cpu: 100m, memory: 128Mi}}
              readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}
  - name: ready
    wait: list('Pod', 'default', 'app=proxy').filter(p, ready(p) && !has(p.metadata.deletionTimestamp)).size() >= 3
    within: 5m
