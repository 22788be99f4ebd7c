# 200 suspended Jobs arrive in eight hours at two queues that borrow from each other and preempt. Kueue has no webhooks and elects no leader.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-without-webhooks}
spec:
  timeout: 12h
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 5, capacity: {cpu: "8", memory: 32Gi}}]
    images:
      long: {runFor: 20m}
      short: {runFor: 9m}
  steps:
  - name: install
    kubectl:
    - taint nodes --all installing=:NoSchedule
    - create -f install/kueue.yaml
    - delete mutatingwebhookconfigurations,validatingwebhookconfigurations --all
  - name: configure
    kubectl:
    - replace -f -
    - taint nodes --all installing-
    - rollout status deployment/kueue-controller-manager -n kueue-system
    manifest: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: kueue-manager-config, namespace: kueue-system}
      data:
        controller_manager_config.yaml: |
          apiVersion: config.kueue.x-k8s.io/v1beta2
          kind: Configuration
          leaderElection: {leaderElect: false}
          featureGates: {DisableWaitForPodsReady: true}
          clientConnection: {qps: 300, burst: 500}
          integrations: {frameworks: [batch/job]}
          controller:
            groupKindConcurrency:
              Job.batch: 5
              Workload.kueue.x-k8s.io: 10
              LocalQueue.kueue.x-k8s.io: 5
              ClusterQueue.kueue.x-k8s.io: 5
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
          suspend: true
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
          suspend: true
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
          suspend: true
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
          suspend: true
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: short, resources: {requests: {cpu: "1"}}}]
  - {name: end, at: 8h45m, kubectl: get clusterqueues}
  expect:
  - name: all Jobs complete
    eventually: list('Job', 'default', '').filter(j, j.status.succeeded == 1).size() == 200
