# A bug of Kueue v0.19.2. A preemption applies the victim's status from the cache, without a resourceVersion
# (pkg/scheduler/preemption/preemption.go:242). If the cache does not show yet that the Workload has finished, that removes the condition
# Finished, which has the same field manager. The Workload holds quota again, beside its successor, until Kueue finishes it a second time.
# Fails: the Workload stays finished
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-revives-finished-workload}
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
  - name: running
    wait: list('Workload', 'default', '').exists(w, has(w.status) && w.status.conditions.exists(c, c.type == 'PodsReady' && c.reason == 'Started'))
  - name: fault
    after: running+10s
    chaos: {kind: ControllerChaos, spec: {action: delay-watch, resources: [workloads.kueue.x-k8s.io], delay: 5s, duration: 1m}}
  - name: complete
    after: running
    kubectl: wait --for=condition=Complete job/first
  - name: urgent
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
  - name: finished
    after: complete
    wait: list('Workload', 'default', '').exists(w, w.metadata.name.startsWith('job-first') && w.status.conditions.exists(c, c.type == 'Finished'))
  - {name: done, kubectl: wait --for=condition=Complete job --all --timeout=5m}
  expect:
  - name: the Workload stays finished
    always: list('Workload', 'default', '').exists(w, w.metadata.name.startsWith('job-first') && w.status.conditions.exists(c, c.type == 'Finished'))
    from: finished
