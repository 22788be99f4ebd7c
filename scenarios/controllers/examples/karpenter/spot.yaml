# A NodePool on the built-in instance types: a stock-out in one zone, then an interruption in the other.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: spot}
spec:
  cluster:
    autoscaler: real-karpenter
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: none, count: 0, zones: [a, b]}]
  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: karpenter.k8s.aws/v1
      kind: EC2NodeClass
      metadata: {name: default}
      ---
      apiVersion: karpenter.sh/v1
      kind: NodePool
      metadata: {name: web}
      spec:
        disruption: {consolidateAfter: Never}
        template:
          spec:
            nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: default}
            startupTaints: [{key: agent, effect: NoSchedule}]
            requirements: [{key: node.kubernetes.io/instance-type, operator: In, values: [m6i.large]}]
  - nodes: {stockOut: [spot/a]}
  - kubectl: [create deployment web --image=web, rollout status deployment web]
  - nodes: {interrupt: [web-0]}
  expect:
  - name: the first node is a spot instance in the other zone
    eventually: list('NodeClaim').exists(c, has(c.status.providerID) && c.status.providerID == 'fauxkube://b/web-0' && c.metadata.labels['karpenter.sh/capacity-type'] == 'spot')
  - name: it is drained, and replaced by an instance on demand
    finally: >-
      list('NodeClaim').map(c, c.metadata.labels['karpenter.sh/capacity-type']) == ['on-demand'] &&
      metric('autoscaler_evicted_pods_total') == 1.0 && metric('node_launch_failures_total') >= 1.0
