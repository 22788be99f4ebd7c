# A hunt of the descheduler found this bug, which Kubernetes v1.36 has. It needs no program.
#
# A kubelet rejects pods while its disk is full. The scheduler avoids the node only after the controller manager has tainted it, which does
# not happen while its watch of nodes is stalled. A ReplicaSet replaces each rejected pod at once: unlike DaemonSets and Jobs, it has no
# back-off (syncReplicaSet and manageReplicas in pkg/controller/replicaset/replica_set.go). Only the limit of its requests slows it down.
# Fails: one replica takes fewer than 100 pods
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: replicaset-floods-node}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 1}]
  steps:
  - name: fault
    chaos: {kind: WatchChaos, spec: {action: freeze, component: controller-manager, mode: all, resources: [nodes], duration: 45s}}
  - chaos: {kind: NodeChaos, spec: {action: disk-full, selector: {nodes: [node-0]}, duration: 30s}}
  - {at: 20s, kubectl: [create deployment web --image=web, rollout status deployment web]}
  expect:
  - name: one replica takes fewer than 100 pods
    always: size(list('Pod', 'default')) < 100
