apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: election}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 3}
    nodePools: [{name: node, count: 1}]
  steps:
  - {name: kill, at: 20s, chaos: {kind: EtcdChaos, spec: {action: leader-kill}}}
  - {name: end, at: 30s, wait: "true"}
