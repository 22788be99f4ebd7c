# Universe, July 2017. A Job that rebuilt a search index used all the memory of its node. The node became unhealthy, and the Job started again
# on another one. restartPolicy: Never is about the pod only: the Job creates a new one. So it took node after node, until it was deleted.
#
# Here, the Job's pod grows to more than a node has. The kubelet first evicts the pods of the search API, which request nothing, and then the
# Job's. The Job tries again on the next node, which is where the search API went, until no node accepts it any more. Later, the same Job runs
# with a memory limit: it fails, and nobody else notices.
#
# Lesson: limit a Job's memory, and set its backoffLimit to how often it is worth a try.
# Source: "Search and Reporting Outage", status page of Universe.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: universe-2017
  labels: {suite: outages}
  annotations:
    description: a Job without a memory limit fails on one node after the other, and evicts what runs there
spec:
  timeout: 1h
  acceptUnready: [job/default/reindex-limited] # It fails, as it should.
  cluster:
    nodePools:
    - name: n
      count: 3
      capacity: {cpu: "8", memory: 8Gi}
      kubeletConfiguration: {evictionHard: {memory.available: 750Mi}, mergeDefaultEvictionSettings: true} # They look every 10 s.
    images:
      "universe/search:1": {termination: 5s, usage: {memory: 800Mi}}
      "universe/reindex:1": {runFor: 30m, termination: 5s, usage: {memory: {0s: 2Gi, 2m: 9Gi}}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: search}
      spec:
        replicas: 6
        selector: {matchLabels: {app: search}}
        template:
          metadata: {labels: {app: search}}
          spec:
            topologySpreadConstraints:
            - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: search}}}
            containers: [{name: main, image: "universe/search:1"}]
  - {name: ready, kubectl: rollout status deployment/search}
  - name: reindex
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: reindex}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: "universe/reindex:1", resources: {requests: {memory: 7Gi}}}]
  - {name: delete, after: reindex+10m, kubectl: delete job reindex}
  - {name: healed, after: delete+1m, wait: "get('Deployment', 'default/search').status.availableReplicas == 6", within: 10m}
  - name: limited
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: reindex-limited}
      spec:
        backoffLimit: 1
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: "universe/reindex:1", resources: {requests: {memory: 2Gi}, limits: {memory: 2Gi}}}]
  - {name: end, after: limited+5m, wait: "true"}
  expect:
  - name: the Job has taken all nodes, and the search API is gone
    eventually: get('Deployment', 'default/search').status.availableReplicas == 0
    after: reindex
    within: 10m
  - name: with a limit, it fails
    eventually: get('Job', 'default/reindex-limited').status.conditions.exists(c, c.type == 'Failed' && c.status == 'True')
    after: limited
    within: 3m
  - name: and the search API does not notice
    always: get('Deployment', 'default/search').status.availableReplicas == 6
    from: healed
    outsideFaults: {}
