# A bug of Kueue v0.19.2. It stops a Job with three writes, of which the first adds an annotation and the last removes it (Job.Stop in
# pkg/controller/jobs/job/job_controller.go:169). If the Job completes after the first, Kueue only finishes its Workload
# (pkg/controller/jobframework/reconciler.go:484). The Job keeps the annotation, and what Kueue had added to its template.
# Fails: no Job is still being stopped
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-leaves-job-stopping}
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
  - name: fault                         # the next write of a Job is the suspension
    chaos: {kind: ControllerChaos, spec: {action: lose-answer, resources: [jobs.batch], delay: 5s}}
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
  - {name: done, kubectl: wait --for=condition=Complete job --all --timeout=5m}
  expect:
  - name: no Job is still being stopped
    finally: list('Job', 'default', '').all(j, !has(j.metadata.annotations) || !('kueue.x-k8s.io/stopping' in j.metadata.annotations))
