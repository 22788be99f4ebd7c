# 200 Jobs arrive in eight hours at two queues that borrow from each other and preempt. The benchmarks run this.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-200-jobs}
spec:
  timeout: 12h
  controllers: [kueue/kueue]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 5, capacity: {cpu: "8", memory: 32Gi}}]
    images:
      long: {runFor: 25m}
      short: {runFor: 8m}
  steps:
  - name: install
    kubectl:
    - create -f install/kueue.yaml
    - rollout status deployment/kueue-controller-manager -n kueue-system
  - name: queues
    kubectl: create -f -
    manifest: |
      apiVersion: kueue.x-k8s.io/v1beta2
      kind: ResourceFlavor
      metadata: {name: default}
      ---
      apiVersion: kueue.x-k8s.io/v1beta2
      kind: WorkloadPriorityClass
      metadata: {name: urgent}
      value: 100
      ---
      apiVersion: kueue.x-k8s.io/v1beta2
      kind: ClusterQueue
      metadata: {name: a}
      spec:
        namespaceSelector: {}
        cohortName: all
        preemption: {reclaimWithinCohort: Any, withinClusterQueue: LowerPriority}
        resourceGroups:
        - coveredResources: [cpu]
          flavors: [{name: default, resources: [{name: cpu, nominalQuota: 14}]}]
      ---
      apiVersion: kueue.x-k8s.io/v1beta2
      kind: LocalQueue
      metadata: {name: a}
      spec: {clusterQueue: a}
      ---
      apiVersion: kueue.x-k8s.io/v1beta2
      kind: ClusterQueue
      metadata: {name: b}
      spec:
        namespaceSelector: {}
        cohortName: all
        preemption: {reclaimWithinCohort: Any, withinClusterQueue: LowerPriority}
        resourceGroups:
        - coveredResources: [cpu]
          flavors: [{name: default, resources: [{name: cpu, nominalQuota: 14}]}]
      ---
      apiVersion: kueue.x-k8s.io/v1beta2
      kind: LocalQueue
      metadata: {name: b}
      spec: {clusterQueue: b}
  - name: batch-a
    at: 1m
    workload:
      count: 60
      arrival: {poisson: {every: 8m}}
      sizes: {cpu: {values: [{value: "2"}, {value: "3"}, {value: "6"}]}}
      manifest: |
        apiVersion: batch/v1
        kind: Job
        metadata: {name: batch-a, labels: {kueue.x-k8s.io/queue-name: a}}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: long, resources: {requests: {cpu: "1"}}}]
  - name: batch-b
    at: 1m
    workload:
      count: 60
      arrival: {poisson: {every: 8m}}
      sizes: {cpu: {values: [{value: "2"}, {value: "3"}, {value: "6"}]}}
      manifest: |
        apiVersion: batch/v1
        kind: Job
        metadata: {name: batch-b, labels: {kueue.x-k8s.io/queue-name: b}}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: long, resources: {requests: {cpu: "1"}}}]
  - name: urgent-a
    at: 1m
    workload:
      count: 40
      arrival: {poisson: {every: 12m}}
      sizes: {cpu: {values: [{value: "2"}, {value: "3"}, {value: "6"}]}}
      manifest: |
        apiVersion: batch/v1
        kind: Job
        metadata: {name: urgent-a, labels: {kueue.x-k8s.io/queue-name: a, kueue.x-k8s.io/priority-class: urgent}}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: short, resources: {requests: {cpu: "1"}}}]
  - name: urgent-b
    at: 1m
    workload:
      count: 40
      arrival: {poisson: {every: 12m}}
      sizes: {cpu: {values: [{value: "2"}, {value: "3"}, {value: "6"}]}}
      manifest: |
        apiVersion: batch/v1
        kind: Job
        metadata: {name: urgent-b, labels: {kueue.x-k8s.io/queue-name: b, kueue.x-k8s.io/priority-class: urgent}}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: short, resources: {requests: {cpu: "1"}}}]
  - {name: nine-hours, at: 9h, kubectl: get clusterqueues}
  expect:
  - name: all Jobs complete
    eventually: list('Job', 'default', '').filter(j, j.status.succeeded == 1).size() == 200
