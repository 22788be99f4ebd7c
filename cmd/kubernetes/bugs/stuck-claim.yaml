# A hunt found this bug in the real controller manager. Before it lets a deleted claim go, pvc-protection-controller asks the API server
# for pods that its cache lacks. If it finds one, it waits for an event of that pod. But a pod that comes and goes during a gap in the watch
# causes no event, so the claim and its volume stay. See processPVC in pkg/controller/volume/pvcprotection.
#
# Lesson: if a claim does not go although no pod uses it, change any of its annotations.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: stuck-claim}
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: scratch}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - name: gap
    after: up+30s
    chaos: {kind: WatchChaos, spec: {action: coalesce, component: controller-manager, mode: all, resources: [pods], delay: 1m, duration: 1m}}
  - name: use
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Pod
      metadata: {name: export}
      spec:
        containers: [{name: main, image: "registry.example/export:1", volumeMounts: [{name: scratch, mountPath: /scratch}]}]
        volumes: [{name: scratch, persistentVolumeClaim: {claimName: scratch}}]
  - {name: release, after: use+10s, kubectl: delete pvc/scratch --wait=false}
  - {name: remove, after: release+10s, kubectl: delete pod/export}
  - {name: repair, after: remove+10m, kubectl: annotate pvc/scratch repaired=yes}
  expect:
  - name: the claim stays without a pod
    eventually: list('Pod', 'default').size() == 0 && list('PersistentVolumeClaim', 'default').size() == 1
    after: remove
    within: 10s
    stable: 9m
  - name: a change of the claim repairs it
    eventually: list('PersistentVolumeClaim', 'default').size() == 0
    after: repair
    within: 5s
