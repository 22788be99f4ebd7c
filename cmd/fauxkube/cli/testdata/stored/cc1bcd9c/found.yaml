# Found by fauxkube hunt: “all nodes stay ready” was not met
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: fragile}
spec:
  seeds: 1
  timeout: 1h34m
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
    within: 32m
    retry: true
  - name: node-crash-1
    at: 9.2s
    chaos:
      apiVersion: fauxkube.dev/v1alpha1
      kind: NodeChaos
      spec: {action: crash, selector: {nodes: [worker-0]}, duration: 1m58s}
    mayFail: true
    disturbance: true
  - name: cordon-2
    at: 4m7.2s
    kubectl: cordon worker-0
    mayFail: true
    disturbance: true
  - name: cordon-2-ends
    after: cordon-2+1m54s
    kubectl: uncordon worker-0
    within: 32m
    retry: true
    disturbance: true
    undoes: cordon-2
  - name: drain-3
    at: 4m8.2s
    kubectl: drain worker-1 --ignore-daemonsets --delete-emptydir-data --force --timeout=60s
    mayFail: true
    disturbance: true
  - name: drain-3-ends
    after: drain-3+1m43s
    kubectl: uncordon worker-1
    within: 32m
    retry: true
    disturbance: true
    undoes: drain-3
  - name: slow-image-pulls-4
    at: 8m31.2s
    chaos:
      apiVersion: fauxkube.dev/v1alpha1
      kind: RuntimeChaos
      spec: {action: image-pull-slow, selector: {nodes: [worker-0]}, duration: 3m}
    mayFail: true
    disturbance: true
  - name: roll-out-5
    at: 8m39.4s
    kubectl: rollout restart deployment/web -n default
    mayFail: true
    disturbance: true
  - name: both replicas run after the faults
    at: 11m32.2s
    wait: get('Deployment', 'default/web').status.availableReplicas == 2
    within: 32m1s
  expect:
  - name: both replicas run
    eventually: get('Deployment', 'default/web').status.availableReplicas == 2
    within: 33m
  - name: all nodes stay ready
    never: list('Node').exists(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown'))
