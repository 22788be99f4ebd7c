# 150,000 pods of 500 Deployments start on 5000 nodes with KWOK's stages: the largest cluster that Kubernetes supports.
# There is one Deployment for each node of the first pool, which only lends it a name. Run this from the root of the repository, or open the stages with --allow-files.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: pods-150k, labels: {suite: speed}}
spec:
  cluster:
    controlPlane: {cpu: 64}
    controllerManager: {extraArgs: {kube-api-qps: 1000, kube-api-burst: 1000}}
    scheduler: {extraArgs: {kube-api-qps: 5000, kube-api-burst: 5000}}
    nodePools:
    - {name: first, count: 500, zones: [a, b, c], kubelet: {stages: ../../../../cluster/kubelet/stages/testdata/fast.yaml}}
    - {name: node, count: 4500, zones: [a, b, c], kubelet: {stages: ../../../../cluster/kubelet/stages/testdata/fast.yaml}}
  steps:
  - forEach: first-*
    steps:
    - {name: create, kubectl: create deployment $node --image=shop/web:v1 --replicas=300}
  expect:
  - name: all pods are available
    finally: list('Deployment').filter(d, d.metadata.namespace == 'default' && d.status.availableReplicas == 300).size() == 500
