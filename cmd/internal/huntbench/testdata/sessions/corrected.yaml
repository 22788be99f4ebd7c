# The copies require different nodes.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: sessions}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 3}]
    images:
      example/store: {readyAfter: 5s}
  hunt:
    ignore: [stale-endpoints, leaked-replicaset]
  expect:
  - name: the primary and its standby never share a node
    never: >-
      exists('Pod', 'default/store-0') && exists('Pod', 'default/store-1') &&
      ready(get('Pod', 'default/store-0')) && ready(get('Pod', 'default/store-1')) &&
      get('Pod', 'default/store-0').spec.nodeName == get('Pod', 'default/store-1').spec.nodeName
    from: ready
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: store, labels: {app: store}}
      spec:
        replicas: 2
        podManagementPolicy: Parallel
        selector: {matchLabels: {app: store}}
        template:
          metadata: {labels: {app: store}}
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: store}}}
            containers:
            - name: store
              image: example/store:1
              ports: [{containerPort: 8080}]
              resources: {requests: {cpu: 100m, memory: 128Mi}}
              readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}
  - name: ready
    wait: list('Pod', 'default', 'app=store').filter(p, ready(p) && !has(p.metadata.deletionTimestamp)).size() >= 2
    within: 5m
