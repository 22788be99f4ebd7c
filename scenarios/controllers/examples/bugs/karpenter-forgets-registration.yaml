# A bug of Karpenter v1.14.1. It marks a NodeClaim as registered, and then sets the NodePool's condition NodeRegistrationHealthy
# (pkg/controllers/nodeclaim/lifecycle/registration.go:126). If that write conflicts, it asks for another attempt, but that one returns early
# because the NodeClaim is registered. The condition stays Unknown until another node registers.
# Fails: the NodePool says that its nodes register
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: karpenter-forgets-registration}
spec:
  cluster:
    autoscaler: real-karpenter
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 0, autoscaling: {max: 3, provisioningTime: {p50: 10s, p99: 15s}}}]
  steps:
  - name: fault
    at: 10s
    chaos:
      kind: ControllerChaos
      spec: {action: freeze-watch, resources: [nodepools], duration: 30s}
  - {name: pod, at: 11s, kubectl: [create deployment web --image=web, rollout status deployment web]}
  expect:
  - name: the NodePool says that its nodes register
    eventually: get('NodePool', 'default').status.conditions.exists(c, c.type == 'NodeRegistrationHealthy' && c.status == 'True')
    after: pod
    within: 10m
