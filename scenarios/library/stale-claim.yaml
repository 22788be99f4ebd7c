# Kubernetes v1.36 has this bug (issue 128164). The scheduler finds a pod's claims by name, in a cache that can be behind its cache of pods.
# If a StatefulSet's pod and claim are deleted together, the scheduler can place the new pod for the old claim, which still looks bound.
# It then selects no node for the new claim. With WaitForFirstConsumer, that claim is never bound, and the pod never starts.
#
# Here, the scheduler's watch of claims is 5 s late.
#
# Lesson: if a pod has a node while its claim waits for a first consumer, delete the pod.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: stale-claim
  annotations:
    description: a bug of Kubernetes v1.36 leaves a StatefulSet's pod without a volume if its claim is replaced while a watch is late
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        selector: {matchLabels: {app: db}}
        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
        template:
          metadata: {labels: {app: db}}
          spec: {containers: [{name: db, image: "registry.example/db:1", volumeMounts: [{name: data, mountPath: /data}]}]}
  - {name: ready, kubectl: rollout status statefulset/db}
  - name: late
    chaos:
      kind: WatchChaos
      spec: {action: delay, component: scheduler, mode: all, resources: [persistentvolumeclaims], delay: 5s, duration: 1m}
  - {name: replace, kubectl: delete pvc/data-db-0 pod/db-0 --wait=false}
  - {name: repair, after: replace+4m, kubectl: delete pod db-0}
  expect:
  - name: the new pod has a node, but its claim gets no volume
    eventually: >-
      list('Pod', 'default', 'app=db').exists(p, has(p.spec.nodeName)) &&
      list('PersistentVolumeClaim', 'default', 'app=db').exists(c, c.status.phase == 'Pending')
    after: replace+30s
    within: 30s
    stable: 2m
  - name: deleting the pod again repairs it
    eventually: serving(get('StatefulSet', 'default/db')) == 1
    after: repair
    within: 2m
