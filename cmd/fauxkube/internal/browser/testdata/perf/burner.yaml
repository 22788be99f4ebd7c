global:
  measurements:
  - {name: podLatency, thresholds: [{conditionType: Ready, metric: P99, threshold: 15s}]}
jobs:
- {name: density, namespace: density, jobIterations: 30, qps: 10, burst: 10, preLoadImages: false, objects: [{objectTemplate: burner-pod.yaml}]}
