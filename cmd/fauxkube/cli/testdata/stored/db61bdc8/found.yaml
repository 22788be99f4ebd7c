# Found by fauxkube hunt: not met: all nodes stay ready
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: fragile}
spec:
  seeds: 1
  timeout: 1h26m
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
    within: 28m
    retry: true
  - name: drain-1
    at: 1.3s
    kubectl: drain worker-0 --ignore-daemonsets --delete-emptydir-data --force --timeout=60s
    mayFail: true
    disturbance: true
  - name: drain-1-ends
    after: drain-1+1m32s
    kubectl: uncordon worker-0
    within: 28m
    retry: true
    disturbance: true
    undoes: drain-1
  - name: roll-out-2
    at: 3m3.3s
    kubectl: rollout restart deployment/web -n default
    mayFail: true
    disturbance: true
  - name: node-partition-3
    at: 3m4.3s
    chaos:
      apiVersion: chaos-mesh.org/v1alpha1
      kind: NetworkChaos
      spec:
        action: partition
        mode: one
        selector: {nodes: [worker-0]}
        duration: 26s
        direction: to
    mayFail: true
    disturbance: true
  - name: cordon-4
    at: 5m0.3s
    kubectl: cordon worker-0
    mayFail: true
    disturbance: true
  - name: cordon-4-ends
    after: cordon-4+1m46s
    kubectl: uncordon worker-0
    within: 28m
    retry: true
    disturbance: true
    undoes: cordon-4
  - name: etcd-compaction-5
    at: 5m1.3s
    chaos: {apiVersion: fauxkube.dev/v1alpha1, kind: EtcdChaos, spec: {action: compact}}
    mayFail: true
    disturbance: true
  - name: roll-out-6
    at: 5m2.3s
    kubectl: rollout restart deployment/web -n default
    mayFail: true
    disturbance: true
  - name: roll-out-7
    at: 8m16.3s
    kubectl: rollout restart deployment/web -n default
    mayFail: true
    disturbance: true
  - name: image-pull-error-8
    at: 8m17.3s
    chaos:
      apiVersion: fauxkube.dev/v1alpha1
      kind: RuntimeChaos
      spec: {action: image-pull-error, selector: {nodes: [worker-0]}, duration: 10s}
    mayFail: true
    disturbance: true
  - name: both replicas run after the faults
    at: 8m28.3s
    wait: get('Deployment', 'default/web').status.availableReplicas == 2
    within: 28m1s
  expect:
  - name: both replicas run
    eventually: get('Deployment', 'default/web').status.availableReplicas == 2
    within: 29m
  - name: all nodes stay ready
    never: list('Node').exists(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown'))
