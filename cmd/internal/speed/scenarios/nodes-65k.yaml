# 65,000 pods of 100 Deployments start on 65,000 nodes with KWOK's stages: the size of GKE's published benchmark.
# There is one Deployment for each node of the first pool, which only lends it a name. Run this from the root of the repository, or open the stages with --allow-files.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: nodes-65k, labels: {suite: speed}}
spec:
  timeout: 2h # The run takes about 25 simulated minutes.
  cluster:
    controlPlane: {cpu: 256}
    controllerManager:
      # KWOK's four workers for leases need about a minute for one round of all nodes.
      extraArgs: {kube-api-qps: 1000, kube-api-burst: 1000, node-cidr-mask-size: 26, node-monitor-grace-period: 5m, node-startup-grace-period: 10m}
    scheduler: {extraArgs: {kube-api-qps: 5000, kube-api-burst: 5000}}
    nodePools:
    - {name: first, count: 100, zones: [a, b, c], kubelet: {stages: ../../../../cluster/kubelet/stages/testdata/fast.yaml}}
    - {name: node, count: 64900, zones: [a, b, c], kubelet: {stages: ../../../../cluster/kubelet/stages/testdata/fast.yaml}}
  steps:
  - forEach: first-*
    steps:
    - {name: create, kubectl: create deployment $node --image=shop/web:v1 --replicas=650}
  expect:
  - name: all pods are available
    finally: list('Deployment').filter(d, d.metadata.namespace == 'default' && d.status.availableReplicas == 650).size() == 100
