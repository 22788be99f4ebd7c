# Found by fauxkube hunt: the faults and operations of one seed
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: tiny}
spec:
  seeds: 1
  timeout: 1h16m
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 2, capacity: {cpu: "2", memory: 4Gi}}]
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
    within: 23m
    retry: true
  - name: node-crash-1
    at: 9s
    chaos:
      apiVersion: fauxkube.dev/v1alpha1
      kind: NodeChaos
      spec: {action: crash, selector: {nodes: [worker-0]}, duration: 1m15s}
    mayFail: true
    disturbance: true
  - name: both replicas run after the faults
    at: 1m25s
    wait: get('Deployment', 'default/web').status.availableReplicas == 2
    within: 23m1s
  expect:
  - name: both replicas run
    eventually: get('Deployment', 'default/web').status.availableReplicas == 2
    within: 24m
