# A hunt found this bug, which Kubernetes v1.36 has. If an object is deleted and created again while an informer is not watching, the
# informer's next list reports one update, from the old UID to the new one. The garbage collector looks only at the new UID. It never
# learns that the old object is gone, and never deletes what that owned.
#
# Here, a Deployment is deleted and created again with a new image while the controller manager's watch of Deployments is stalled and then
# expires. The old ReplicaSet keeps its pods, which go on answering for the Service, until the controller manager restarts.
# Without that restart, an always-on check fails the run some minutes later.
#
# Lesson: after trouble with the API servers, look for objects whose owner is gone. Deleting in the foreground avoids the race.
# Proof with upstream's own controller: TestUpstreamMissesReplacedOwners in cluster/oracle/controllers.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: leaked-replicaset
  annotations:
    description: a bug of Kubernetes v1.36 keeps the pods of a deleted Deployment running if it is created again during a gap in a watch
spec:
  steps:
  - {name: up, kubectl: [create deployment web --image=registry.example/web:1 --replicas=2, expose deployment web --port=80]}
  - {name: ready, kubectl: rollout status deployment/web}
  - name: stall
    after: ready+30s
    chaos: {kind: WatchChaos, spec: {action: freeze, component: controller-manager, mode: all, resources: [deployments], duration: 10s}}
  - {name: replace, kubectl: [delete deployment web, create deployment web --image=registry.example/web:2 --replicas=2]}
  - name: gap
    chaos: {kind: WatchChaos, spec: {action: expire, component: controller-manager, mode: all, resources: [deployments]}}
  - name: restart
    after: gap+3m
    chaos: {kind: ControlPlaneChaos, spec: {action: restart, component: controller-manager, mode: all}}
  expect:
  - name: both versions run, although only the new one is wanted
    eventually: list('Pod', 'default', 'app=web').filter(p, ready(p)).size() == 4
    after: gap
    within: 1m
    stable: 2m
  - name: a restart of the controller manager repairs it
    eventually: list('Pod', 'default', 'app=web').size() == 2
    after: restart
    within: 2m
