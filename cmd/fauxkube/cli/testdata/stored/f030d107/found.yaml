# Found by fauxkube hunt: not met: all nodes stay ready
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: fragile}
spec:
  seeds: 2
  timeout: 1h36m
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    scheduler: {ties: random, extraArgs: {kube-api-qps: "500"}}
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
    within: 33m
    retry: true
  - name: stale-cache-5
    at: 30s
    chaos:
      apiVersion: fauxkube.dev/v1alpha1
      kind: ControlPlaneChaos
      spec: {action: stale-cache, mode: one, duration: 1m, component: apiserver}
    mayFail: true
    disturbance: true
  expect:
  - name: all nodes stay ready
    never: list('Node').exists(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown'))
