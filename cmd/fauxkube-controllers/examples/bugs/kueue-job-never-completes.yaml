# A bug of Kueue v0.19.2 with Kubernetes v1.36. It needs no failure, only a preemption in the second between the end of a Job's pod and the
# Job's completion. Kueue suspends the Job and removes status.startTime (pkg/controller/jobs/job/job_controller.go:189). The API server then
# refuses the condition Complete, which requires a startTime (pkg/apis/batch/validation/validation.go:536 of Kubernetes). A Job that has
# succeeded does not get the condition Suspended either, so Kueue cannot restore its template (line 198), and never frees its quota.
# Fails: all Jobs complete
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-job-never-completes}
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
    - create -f ../install/kueue.yaml
    - rollout status deployment/kueue-controller-manager -n kueue-system
    - apply -f ../kueue/one-cpu.yaml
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
  - name: fault-preemption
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
