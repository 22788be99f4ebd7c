apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: upgrade
  annotations: {description: "Can we reboot all nodes, one after the other?"}
spec:
  cluster: {nodePools: [{name: node, count: 3}]}
  steps:
  - {kubectl: create deployment web --image=shop/web:1 --replicas=2}
  - {name: ready, kubectl: rollout status deployment/web}
  - forEach: node-*
    steps:
    - kubectl: drain $node --ignore-daemonsets
    - nodes: {reboot: [$node]}
    - kubectl: uncordon $node
  expect:
  - {name: both replicas serve, always: "get('Deployment', 'default/web').status.availableReplicas >= 2", from: ready}
