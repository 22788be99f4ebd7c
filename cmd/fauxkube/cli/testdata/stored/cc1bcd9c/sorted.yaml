apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: list}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 1}]
  steps:
  - kubectl: apply -f binding.yaml
  - kubectl: create deployment lister --image=example.com/listers/sorted:v1
  - at: 30s
    kubectl: get configmap list
