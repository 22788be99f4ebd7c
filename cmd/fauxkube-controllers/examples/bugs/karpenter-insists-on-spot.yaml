# A fault of Karpenter v1.14.1. If a NodePool allows spot and on-demand instances, a replacement is restricted to spot, even if no cheaper
# type has a spot offering (pkg/controllers/disruption/consolidation.go:241). The NodeClaim can't be launched, and
# Karpenter tries the same again and again.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: replacement-without-spot}
spec:
  cluster:
    autoscaler: real-karpenter
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: none, count: 0}]
    instanceTypes:
      types:
      - {name: small, capacity: {cpu: "2", memory: 8Gi}, price: 0.1}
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
  - {at: 3m, kubectl: scale deployment web --replicas=1}
  - {name: end, at: 6m, kubectl: delete deployment web}
  expect:
  - name: Karpenter creates one NodeClaim after the other that nothing can satisfy
    eventually: size(list('Event').filter(e, e.reason == 'InsufficientCapacityError')) >= 5
  - name: the large node is never replaced
    finally: metric('nodes_launched_total') == 1.0
