# A run of the library's size whose expectation no change can meet, so that its experiments use their whole budget.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: failing-small, labels: {suite: speed}}
spec:
  cluster:
    nodePools: [{name: node, count: 6, zones: [a, b, c], capacity: {cpu: "8", memory: 32Gi}}]
    controllerManager: {extraArgs: {node-monitor-grace-period: 40s, kube-api-qps: 30, kube-api-burst: 40}}
    images: {registry.example.com/shop: {size: 200Mi, startup: 2s, readyAfter: 3s, termination: 2s}}
  steps:
  - {name: up, kubectl: apply -f ../../../../scenarios/examples/shop.yaml}
  - {name: ready, kubectl: rollout status deployment/shop}
  - {name: grow, kubectl: scale deployment/shop --replicas=12}
  - {name: crash, after: grow+30s, nodes: {crash: [node-1]}}
  - {name: boot, after: crash+2m, nodes: {boot: [node-1]}}
  - {name: restart, after: boot+1m, kubectl: rollout restart deployment/shop}
  - {name: label, kubectl: label deployment/shop team=shop}
  expect:
  - {name: the shop is paused, finally: "has(get('Deployment', 'default/shop').spec.paused)"}
