# Two queues with one CPU each: a borrows, b takes its CPU back, and an urgent Job preempts. For fauxkube hunt.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: kueue-preemption}
spec:
  controllers: [kueue/kueue]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 2, capacity: {cpu: "8", memory: 32Gi}}]
    images:
      work: {runFor: 20s}
  steps:
  - name: install
    kubectl:
    - create -f install/kueue.yaml
    - replace -f -
    - rollout status deployment/kueue-controller-manager -n kueue-system
    # While a preemption is pending and Kueue's cache is behind, it repeats one write as often as qps allows. Its manifests allow 300 a second.
    manifest: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: kueue-manager-config, namespace: kueue-system}
      data:
        controller_manager_config.yaml: |
          apiVersion: config.kueue.x-k8s.io/v1beta2
          kind: Configuration
          leaderElection: {leaderElect: true}
          controller: {groupKindConcurrency: {Job.batch: 5, Pod: 5, Workload.kueue.x-k8s.io: 10}}
          clientConnection: {qps: 10, burst: 50}
          integrations: {frameworks: [batch/job, pod]}
  - name: queues
    kubectl: apply -f -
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
          flavors: [{name: default, resources: [{name: cpu, nominalQuota: 1}]}]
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
          flavors: [{name: default, resources: [{name: cpu, nominalQuota: 1}]}]
      ---
      apiVersion: kueue.x-k8s.io/v1beta2
      kind: LocalQueue
      metadata: {name: b}
      spec: {clusterQueue: b}
  - name: borrow
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: first, labels: {kueue.x-k8s.io/queue-name: a}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
      ---
      apiVersion: batch/v1
      kind: Job
      metadata: {name: second, labels: {kueue.x-k8s.io/queue-name: a}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
  - name: preempt
    after: borrow+10s
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: urgent, labels: {kueue.x-k8s.io/queue-name: a, kueue.x-k8s.io/priority-class: urgent}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: owner, labels: {kueue.x-k8s.io/queue-name: b}}
      spec:
        restartPolicy: Never
        containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
  - {name: cancel, after: preempt+10s, kubectl: delete job second --ignore-not-found}
  expect:
  - name: the quota is never exceeded
    always: >-
      list('Workload', 'default', '').filter(w, has(w.status) && has(w.status.admission) &&
        !w.status.conditions.exists(c, c.type == 'Finished' && c.status == 'True')).size() <= 2
    from: queues
  - name: no Job is stopped between its success and its completion     # see kueue-late-preemption.yaml
    never: >-
      list('Job', 'default', '').exists(j, j.spec.suspend && !has(j.status.startTime) && has(j.status.conditions) &&
        j.status.conditions.filter(c, c.status == 'True').map(c, c.type) == ['SuccessCriteriaMet'])
  - name: the Jobs complete, and the queues are empty
    eventually: >-
      ['first', 'urgent'].all(name, get('Job', 'default/' + name).status.conditions.exists(c, c.type == 'Complete')) &&
      list('ClusterQueue', '', '').all(q, q.status.reservingWorkloads == 0 && q.status.pendingWorkloads == 0) &&
      list('Workload', 'default', '').all(w, !has(w.metadata.finalizers)) && list('Pod', 'default', '').all(p, !has(p.metadata.finalizers))
    after: cancel
    within: 10m
  hunt:
    acceptUnready: [pod/default/owner]  # nothing replaces this pod if a fault of its node ends it; Kueue must still free its quota
    # These record what happened to a Workload: its evictions, and what Kueue last saw of its pods. Kueue leaves them when it finishes,
    # also if its Job completes before a preemption has stopped it.
    acceptDifferences:
    - Workload.status.schedulingStats
    - Workload.status.accumulatedPastExecutionTimeSeconds
    - Workload.status.conditions[Evicted]
    - Workload.status.conditions[Preempted]
    - Workload.status.conditions[Requeued]
    - Workload.status.conditions[PodsReady]
