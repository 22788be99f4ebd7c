# A bug of Kueue v0.19.2. If the write that admits a Workload returns an error, the scheduler takes the Workload out of its cache
# (pkg/scheduler/scheduler.go:1014), even if the write took effect and the watch has shown that. Its quota then counts as free until the
# Workload changes again, and the next Job is admitted too.
# Fails: one pod runs at a time
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-exceeds-quota}
spec:
  controllers: [kueue/kueue]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 1, capacity: {cpu: "8", memory: 32Gi}}]
    images:
      work: {runFor: 1m}
  steps:
  - name: install
    kubectl:
    - create -f ../install/kueue.yaml
    - rollout status deployment/kueue-controller-manager -n kueue-system
    - apply -f ../kueue/one-cpu.yaml
  - {name: hold, kubectl: "patch clusterqueue one-cpu --type=merge -p '{\"spec\":{\"stopPolicy\":\"Hold\"}}'"}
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
  - name: fault                         # the next write of a Workload is the admission
    after: first+5s
    chaos: {kind: ControllerChaos, spec: {action: lose-answer, resources: [workloads.kueue.x-k8s.io], delay: 15s}}
  - {name: open, after: first+6s, kubectl: "patch clusterqueue one-cpu --type=merge -p '{\"spec\":{\"stopPolicy\":\"None\"}}'"}
  - name: second
    after: open+20s
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: second, labels: {kueue.x-k8s.io/queue-name: one-cpu}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
  - {name: done, kubectl: wait --for=condition=Complete job --all --timeout=5m}
  expect:
  - name: one pod runs at a time
    always: list('Pod', 'default', '').filter(p, p.status.phase == 'Running').size() <= 1
