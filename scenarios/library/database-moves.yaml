# A StatefulSet's pod moves to another node, and its volume follows it.
#
# The lesson: the pod starts only when its disk is detached from the old node and attached to the new one, which takes longer than a
# pod without a volume needs. What the database has written is still there.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: database-moves
  labels: {suite: smoke}
  annotations:
    description: a node with a database is drained, and the volume follows the pod with its content
spec:
  cluster:
    nodePools: [{name: node, count: 2}]
    images:
      "registry.example/db:*": {writes: {/data/log: $HOSTNAME started}}
  steps:
  - name: up
    at: 0s
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        serviceName: db
        replicas: 2
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec:
            affinity:
              podAntiAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - weight: 100
                  podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}
            containers:
            - name: db
              image: registry.example/db:1
              readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2}
              volumeMounts: [{name: data, mountPath: /data}]
        volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: db}
      spec: {clusterIP: None, selector: {app: db}, ports: [{port: 5432}]}
  - {name: ready, wait: "get('StatefulSet', 'default/db').status.readyReplicas == 2", within: 4m}
  - {name: drain, kubectl: drain node-0 --ignore-daemonsets, within: 3m}
  expect:
  - name: both databases run on the other node
    eventually: >-
      get('StatefulSet', 'default/db').status.readyReplicas == 2 &&
      list('Pod', 'default', 'app=db').all(p, p.spec.nodeName == 'node-1')
    after: drain
    within: 3m
    stable: 30s
    outsideFaults: {stopAtFirst: true}
  - name: the pod that moved finds what it has written before
    eventually: >-
      ['db-0', 'db-1'].exists(name, file('default/data-' + name, 'log') == name + ' started\n' + name + ' started\n')
    after: drain
    within: 3m
  - name: no disk is attached to two nodes
    always: list('VolumeAttachment').filter(a, a.status.attached).size() <= 2
    from: ready
  hunt: # Each restart adds a line to the log for good, and more replicas have more disks.
    ignore:
    - the pod that moved finds what it has written before
    without: [scale, new disk]
