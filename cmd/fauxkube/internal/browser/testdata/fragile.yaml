apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: fragile
  annotations: {description: "Do two replicas serve, whatever happens?"}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: node, count: 3}]}
  steps:
  - {name: up, kubectl: create deployment web --image=shop/web:1 --replicas=2}
  - {name: ready, kubectl: rollout status deployment/web}
  expect:
  - {name: two replicas always serve, always: "get('Deployment', 'default/web').status.availableReplicas >= 2", from: ready}
