apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: training
  annotations: {description: "Do two nodes get through the morning's jobs?"}
spec:
  cluster:
    nodePools: [{name: gpu, count: 2, capacity: {nvidia.com/gpu: 8}}]
  steps:
  - {name: morning, jobs: {trace: jobs.csv}}
