# A hunt of the tutorial's operator found this bug, which Kubernetes v1.36 has. It needs no program.
#
# A Deployment is deleted and created again while the controller manager's watch of ReplicaSets is stalled. The garbage collector does
# not see the old ReplicaSet, which therefore keeps the name that the new one needs. Each sync fails, because the creation is refused and
# the cache lacks what is in the way (getNewReplicaSet in pkg/controller/deployment/sync.go). After 15 retries, under three minutes, the
# controller drops the Deployment. When the watch goes on, the old ReplicaSet appears and is deleted, but its events lead to no
# Deployment, because its owner has another UID (resolveControllerRef). The new Deployment has no pods and no status until it is changed.
# Fails: the new Deployment gets a pod
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: deployment-never-starts
  annotations:
    description: a bug of Kubernetes v1.36 leaves a Deployment without pods if it is created again while a watch is stalled for minutes
spec:
  steps:
  - name: fault
    chaos: {kind: WatchChaos, spec: {action: freeze, component: controller-manager, mode: all, resources: [replicasets], duration: 4m}}
  - {name: first, kubectl: create deployment web --image=registry.example/web:1}
  - {name: again, after: first+5s, kubectl: [delete deployment web, create deployment web --image=registry.example/web:1]}
  - {name: later, after: again+5m, wait: 'true'}
  expect:
  - name: the new Deployment gets a pod
    eventually: size(list('Pod', 'default', 'app=web').filter(p, ready(p))) == 1
    after: later
    within: 10m
