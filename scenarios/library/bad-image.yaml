# A database gets an image that does not exist. Its last pod is replaced first and never starts, so the roll-out stops there: the
# other two keep serving. Then the roll-out is undone, and nothing happens. The controller waits for the broken pod to be ready
# before it does anything else, and so never replaces it.
#
# Lesson: after a rollback, delete the pods of a StatefulSet that are broken.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: bad-image
  annotations:
    description: a StatefulSet's broken roll-out is undone, which helps only when the broken pod is deleted
spec:
  timeout: 20m
  cluster:
    nodePools:
    - {name: n, count: 3}
    images:
      "shop/db:1": {startup: 2s}
      "shop/db:2": {pullError: "shop/db:2: not found"}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Service
      metadata: {name: db}
      spec: {clusterIP: None, selector: {app: db}, ports: [{port: 5432}]}
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        serviceName: db
        replicas: 3
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec:
            containers:
            - {name: db, image: "shop/db:1", ports: [{containerPort: 5432}], volumeMounts: [{name: data, mountPath: /data}]}
        volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
  - {name: ready, kubectl: rollout status statefulset/db}
  - {name: mistake, kubectl: set image statefulset/db db=shop/db:2}
  - {name: undo, after: mistake+2m, kubectl: rollout undo statefulset/db}
  - {name: delete, after: undo+5m, kubectl: delete pod db-2, outsideFaults: {}}
  - {name: repaired, kubectl: rollout status statefulset/db --timeout=2m, outsideFaults: {recovery: 10m}}
  expect:
  - name: two replicas serve all the time
    always: get('StatefulSet', 'default/db').status.readyReplicas >= 2
    from: ready
    outsideFaults: {stopAtFirst: true} # A pod that is replaced before the rollback gets the bad image too.
  - name: the rollback does not replace the broken pod
    eventually: get('Pod', 'default/db-2').spec.containers[0].image == 'shop/db:2'
    after: undo+4m
    within: 10s
  - name: once it is deleted, all run the old image
    eventually: >-
      list('Pod', 'default', 'app=db').size() == 3 && list('Pod', 'default', 'app=db').all(p, p.spec.containers[0].image == 'shop/db:1' &&
        p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))
    after: delete
    within: 2m
    stable: 1m
    outsideFaults: {recovery: 10m, stopAtFirst: true}
  hunt: # A pod that is replaced before the rollback gets the bad image too, and stays broken.
    acceptUnready: [statefulset/default/db, service/default/db]
