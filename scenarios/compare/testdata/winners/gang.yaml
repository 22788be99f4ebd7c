apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: gang}
spec:
  acceptUnready: [job/default/*, pod/default/*]
  cluster:
    nodePools: [{name: gpu, count: 2, capacity: {cpu: "32", memory: 128Gi, nvidia.com/gpu: "8"}}]
    scheduler: {featureGates: {GenericWorkload: true}}
  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: scheduling.k8s.io/v1beta1
      kind: PodGroup
      metadata: {name: train}
      spec: {schedulingPolicy: {gang: {minCount: 3}}}
      ---
      apiVersion: batch/v1
      kind: Job
      metadata: {name: train}
      spec:
        parallelism: 3
        completions: 3
        template:
          spec:
            restartPolicy: Never
            schedulingGroup: {podGroupName: train}
            containers: [{name: main, image: busybox, command: [sleep, "600"], resources: {limits: {nvidia.com/gpu: 8}}}]
  - {at: 1m, wait: 'true'}
  expect:
  - name: no part of the gang gets a node
    never: list('Pod', 'default').exists(p, has(p.spec.nodeName))
