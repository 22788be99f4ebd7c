# Karpenter takes over the nodes that a pool begins with, and removes the two that stay empty.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: initial}
spec:
  cluster:
    autoscaler: real-karpenter
    karpenter: {disruption: {consolidateAfter: 1m, budgets: [{nodes: "2"}]}, limits: {cpu: 100}}
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 3, autoscaling: {max: 3}}]
  steps:
  - kubectl: create deployment web --image=web
  expect:
  - finally: size(list('NodeClaim')) == 1 && metric('nodes_launched_total') == 0.0 && metric('nodes_terminated_total') == 2.0
  - finally: metric('autoscaler_evicted_pods_total') == 0.0
