# Kueue preempts a Job in the second between the end of its pod and its completion. It suspends the Job and removes status.startTime, without
# which the API server refuses the condition Complete. So the Job completes only when it is admitted again. In Kubernetes v1.36.0 and v1.36.1 it
# never completes, and keeps its quota, because Kueue may not restore its template (fixed by kubernetes 139329).
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-late-preemption}
spec:
  controllers: [kueue/kueue]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 1, capacity: {cpu: "8", memory: 32Gi}}]
    images:
      work: {runFor: 20s}
  steps:
  - name: install
    kubectl:
    - create -f install/kueue.yaml
    - rollout status deployment/kueue-controller-manager -n kueue-system
    - apply -f kueue/one-cpu.yaml
  - name: first
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: first, labels: {kueue.x-k8s.io/queue-name: one-cpu}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
  - name: succeeded
    wait: list('Pod', 'default', '').exists(p, p.status.phase == 'Succeeded')
  - name: preemption
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: urgent, labels: {kueue.x-k8s.io/queue-name: one-cpu, kueue.x-k8s.io/priority-class: urgent}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
  - name: later
    after: succeeded+10s
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: later, labels: {kueue.x-k8s.io/queue-name: one-cpu}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
  expect:
  - name: all Jobs complete
    eventually: list('Job', 'default', '').all(j, has(j.status.completionTime))
    after: later
    within: 1m
