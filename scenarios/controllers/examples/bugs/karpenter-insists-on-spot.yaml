# A bug of Karpenter v1.14.1. If a NodePool allows spot and on-demand instances, a replacement is restricted to spot
# (pkg/controllers/disruption/consolidation.go:241), even if Karpenter knows that there is none, and has chosen the type by its price on demand.
# The NodeClaim can't be launched. Karpenter tries the same again and again, and the expensive node stays.
# Fails: the large node is replaced
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: karpenter-insists-on-spot}
spec:
  cluster:
    autoscaler: real-karpenter
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: none, count: 0}]
    instanceTypes:
      types:
      - {name: small, capacity: {cpu: "2", memory: 8Gi}, price: 0.1, spotPrice: 0.04}
      - {name: large, capacity: {cpu: "8", memory: 32Gi}, price: 0.3}
  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: karpenter.kwok.sh/v1alpha1
      kind: KWOKNodeClass
      metadata: {name: default}
      ---
      apiVersion: karpenter.sh/v1
      kind: NodePool
      metadata: {name: default}
      spec:
        template:
          spec:
            nodeClassRef: {group: karpenter.kwok.sh, kind: KWOKNodeClass, name: default}
            requirements: [{key: karpenter.sh/capacity-type, operator: In, values: [spot, on-demand]}]
  - kubectl: [create deployment web --image=web --replicas=0, set resources deployment web --requests=cpu=1500m, scale deployment web --replicas=3]
  - {name: fault, nodes: {stockOut: [spot]}}
  - {name: shrink, at: 3m, kubectl: scale deployment web --replicas=1}
  expect:
  - name: the large node is replaced
    eventually: metric('nodes_terminated_total') == 1.0
    after: shrink
    within: 10m
