# A bug of Karpenter v1.14.1. It enters a NodeClaim into its state as soon as it has created it (pkg/controllers/provisioning/provisioner.go:510),
# and only an event of its informer takes it out again. If the NodeClaim is deleted before the informer has seen it, the entry stays. Karpenter
# then waits for its launch (pkg/controllers/state/cluster.go:174), and neither adds nor removes a node until it is restarted.
# Fails: the pod gets a node
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: karpenter-waits-for-deleted-nodeclaim}
spec:
  cluster:
    autoscaler: real-karpenter
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 0, autoscaling: {max: 3}}]
  steps:
  - name: fault
    at: 10s
    chaos:
      kind: ControllerChaos
      spec: {action: miss-changes, resources: [nodeclaims], duration: 20s}
  - {at: 11s, kubectl: create deployment web --image=web}
  - {name: delete, at: 20s, kubectl: delete nodeclaims --all}
  expect:
  - name: the pod gets a node
    eventually: list('Pod', 'default').exists(p, p.status.phase == 'Running')
    after: delete
    within: 20m
