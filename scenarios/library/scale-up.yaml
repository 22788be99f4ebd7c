# A Deployment grows from 5 to 150 replicas: how fast are pods scheduled and started?
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: scale-up
  labels: {suite: performance}
  annotations:
    description: a Deployment grows from 5 to 150 replicas at the default client rates
spec:
  cluster:
    nodePools: [{name: node, count: 10, zones: [a, b, c]}]
  steps:
  - {name: up, at: 0s, kubectl: create deployment web --image=registry.example/web:1 --replicas=5}
  - name: ready
    wait: get('Deployment', 'default/web').status.availableReplicas == 5
    within: 3m
  - {name: grow, kubectl: scale deployment/web --replicas=150}
  - name: grown
    wait: get('Deployment', 'default/web').status.availableReplicas == 150
    within: 5m
  - {name: shrink, kubectl: scale deployment/web --replicas=10}
  expect:
  - name: every pod finds a node
    never: events().exists(e, e.reason == 'FailedScheduling')
    outsideFaults: {}
  - name: it shrinks again
    eventually: >- # Evicted pods stay, and end as Succeeded if they exit with 0.
      list('Pod', 'default', 'app=web').filter(p, has(p.metadata.deletionTimestamp) ||
        !(p.status.phase in ['Succeeded', 'Failed'])).size() == 10
    after: shrink
    within: 3m
    stable: 30s
  measure:
  - {metric: scheduler_pod_scheduling_sli_duration_seconds, percentile: 99, max: 5s}
  - {metric: convergence_seconds, fault: grow, max: 3m}
