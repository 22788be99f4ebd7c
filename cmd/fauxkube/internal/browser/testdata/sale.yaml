apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: sale
  annotations: {description: "Can the shop take a sale that brings ten times the usual requests?"}
spec:
  cluster:
    nodePools: [{name: node, count: 3, zones: [a, b, c], capacity: {cpu: "4", memory: 16Gi}}]
    applications:
    - {image: "shop/api:*", cpuTime: 20ms, serviceTime: 60ms, readyAfter: 30s, concurrency: 4, queue: 10}
  steps:
  - {name: up, kubectl: apply -f api.yaml}
  - {name: ready, wait: "get('Deployment', 'default/api').status.availableReplicas >= 2", within: 3m}
  - {name: sale, after: ready+20s, requests: {url: "http://api.default/", rate: {0s: 15, 1m: 15, 90s: 150}, for: 4m}}
  measure:
  - {objective: pod-startup-latency}
  expect:
  - {name: 99.9 % succeed, finally: "requests('sale').successRate >= 0.999"}
  - {name: half take less than 200 ms, finally: "requests('sale').p50 < duration('200ms')"}
