# A bug of the descheduler v0.36.0. Its evictions name a pod, but not its UID (pkg/descheduler/evictions/evictions.go:604). If its cache
# is behind, it evicts the next pod of a StatefulSet that has that name, from a node where it violates nothing, and does so in each cycle.
# Fails: it is not evicted from the node without a taint
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: descheduler-evicts-successor}
spec:
  controllers: [descheduler/descheduler]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 2}]
  steps:
  - kubectl: apply -f ../descheduler/account.yaml
  - kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec:
            affinity:
              nodeAffinity:
                preferredDuringSchedulingIgnoredDuringExecution:
                - {weight: 100, preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-0]}]}}
            containers: [{name: db, image: db}]
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: descheduler, namespace: kube-system}
      data:
        policy.yaml: |
          apiVersion: descheduler/v1alpha2
          kind: DeschedulerPolicy
          profiles:
          - name: taints
            pluginConfig: [{name: RemovePodsViolatingNodeTaints, args: {}}]
            plugins: {deschedule: {enabled: [RemovePodsViolatingNodeTaints]}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: descheduler, namespace: kube-system}
      spec:
        serviceAccountName: descheduler
        containers:
        - name: descheduler
          image: registry.k8s.io/descheduler/descheduler:v0.36.0
          args: [--policy-config-file=/etc/descheduler/policy.yaml, --descheduling-interval=20s]
          volumeMounts: [{name: policy, mountPath: /etc/descheduler}]
        volumes: [{name: policy, configMap: {name: descheduler}}]
  - {name: taint, at: 15s, kubectl: taint node node-0 retired:NoSchedule}
  - name: fault
    at: 15s
    chaos:
      kind: ControllerChaos
      spec: {action: freeze-watch, resources: [pods], duration: 45s}
  expect:
  - name: the pod moves
    eventually: list('Pod', 'default').exists(p, has(p.spec.nodeName) && p.spec.nodeName == 'node-1')
  - name: it is not evicted from the node without a taint
    never: list('Pod', 'default').exists(p, has(p.metadata.deletionTimestamp) && p.spec.nodeName == 'node-1')
