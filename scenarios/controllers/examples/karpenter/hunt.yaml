# Karpenter launches a large node for three pods. When one is left, it replaces the node by a small one.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: karpenter}
spec:
  cluster:
    autoscaler: real-karpenter
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools:
    - {name: small, count: 0, capacity: {cpu: "2"}, labels: {fauxkube.dev/cost-per-hour: "0.1"}, autoscaling: {max: 9, provisioningTime: {p50: 10s, p99: 15s}}}
    - {name: large, count: 0, capacity: {cpu: "8"}, labels: {fauxkube.dev/cost-per-hour: "0.3"}, autoscaling: {max: 9, provisioningTime: {p50: 10s, p99: 15s}}}
  steps:
  - name: apply
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 3
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: web, resources: {requests: {cpu: 1500m}}}]
  - {after: apply+45s, kubectl: scale deployment web --replicas=1}
  expect:
  - name: one small node is left
    finally: list('NodeClaim').map(c, c.metadata.labels['node.kubernetes.io/instance-type']) == ['small']
  - name: no machine is left without a NodeClaim
    finally: metric('nodes_launched_total') - metric('nodes_terminated_total') == double(size(list('NodeClaim')))
  - name: no Node is left without a NodeClaim, or tainted
    finally: >-
      list('Node').filter(n, 'karpenter.sh/nodepool' in n.metadata.labels).all(n,
        list('NodeClaim').exists(c, c.status.nodeName == n.metadata.name) && !has(n.spec.taints))
  hunt:
    # A NodeClaim's spec cannot change, and lists the types that were acceptable when it was made: all that fit for a pending pod, but only the
    # cheaper ones for a replacement.
    acceptDifferences: [NodeClaim.spec.requirements]
