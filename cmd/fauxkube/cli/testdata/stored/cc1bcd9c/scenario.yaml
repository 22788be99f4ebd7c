apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: tiny}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools:
    - {name: worker, count: 2, capacity: {cpu: "2", memory: 4Gi}}
  steps:
  - name: up
    at: 0s
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 2
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: web:1, resources: {requests: {cpu: 500m}}}]
  expect:
  - name: both replicas run
    eventually: get('Deployment', 'default/web').status.availableReplicas == 2
    within: 1m
