apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: measured}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 2}]
    costScale: 2
  steps:
  - {name: up, kubectl: [create deployment web --image=web:1 --replicas=2, rollout status deployment/web]}
  - name: kill
    chaos: {kind: PodChaos, spec: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}}
  - {name: release, at: 30s, kubectl: [set image deployment/web web=web:2, rollout status deployment/web]}
  - name: crash
    chaos: {kind: NodeChaos, spec: {action: crash, mode: one, duration: 1m, selector: {labelSelectors: {app: web}}}}
  measure:
  - {metric: create_to_schedule, percentile: 99, max: 1s}
  - {metric: pod_startup, percentile: 50}
  - {metric: pod_startup, percentile: 99, from: kill, until: crash, labels: {workload: web}}
  - {metric: convergence_seconds}
  - {metric: convergence_seconds, fault: kill, max: 10m}
  - {metric: convergence_seconds, fault: release, max: 10m}
  - {metric: repair_convergence_seconds, fault: crash, max: 10m}
  - {metric: unavailability_seconds, labels: {workload: web}}
  - {objective: pod-startup-latency}
