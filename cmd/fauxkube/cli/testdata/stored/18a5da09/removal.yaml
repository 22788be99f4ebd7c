apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: removal}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 3}]
  steps:
  - {at: 0s, kubectl: run waiter --image=web:1 --labels=team=a}
  - {at: 10s, kubectl: cordon worker-0}
  - {at: 20s, kubectl: delete node worker-1}
  - {at: 30s, kubectl: delete pod waiter}
