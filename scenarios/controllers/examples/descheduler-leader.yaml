# Two deschedulers elect a leader. It moves the pods of a StatefulSet off a node that gets a taint. Then both are replaced, and the new
# leader empties a second node.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: descheduler-leader}
spec:
  controllers: [descheduler/descheduler]
  cluster:
    nodePools: [{name: node, count: 4}]
  steps:
  - kubectl: apply -f descheduler/account.yaml
  - name: install
    kubectl:
    - apply -f -
    - rollout status statefulset/db
    manifest: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        replicas: 4
        podManagementPolicy: Parallel
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec:
            containers: [{name: db, image: db}]
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: db}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app: db}}}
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
            pluginConfig:
            - {name: RemovePodsViolatingNodeTaints, args: {includedTaints: [retired]}}
            plugins: {deschedule: {enabled: [RemovePodsViolatingNodeTaints]}}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: descheduler, namespace: kube-system}
      spec:
        replicas: 2
        selector: {matchLabels: {app: descheduler}}
        template:
          metadata: {labels: {app: descheduler}}
          spec:
            serviceAccountName: descheduler
            priorityClassName: system-cluster-critical
            containers:
            - name: descheduler
              image: registry.k8s.io/descheduler/descheduler:v0.36.0
              args: [--policy-config-file=/etc/descheduler/policy.yaml, --descheduling-interval=20s, --leader-elect, --leader-elect-resource-namespace=kube-system]
              volumeMounts: [{name: policy, mountPath: /etc/descheduler}]
            volumes: [{name: policy, configMap: {name: descheduler}}]
  - {name: first, after: install+10s, kubectl: taint node node-0 retired:NoSchedule --overwrite}
  - {after: first+30s, kubectl: rollout restart -n kube-system deployment/descheduler}
  - {name: second, after: first+40s, kubectl: taint node node-1 retired:NoSchedule --overwrite}
  expect:
  - name: the budget is kept
    always: get('StatefulSet', 'default/db').status.readyReplicas >= 3
    from: first
    outsideFaults: {}
  - name: both nodes are emptied
    eventually: >-
      list('Pod', 'default').all(p, has(p.spec.nodeName) &&
        list('Node').exists(n, n.metadata.name == p.spec.nodeName && !(has(n.spec.taints) && n.spec.taints.exists(t, t.key == 'retired'))))
    after: second
    within: 5m
  - name: no pod is evicted from the other nodes # A hunt breaks this: see bugs/descheduler-evicts-successor.yaml.
    never: >-
      list('Pod', 'default').exists(p, has(p.spec.nodeName) && p.spec.nodeName in ['node-2', 'node-3'] &&
        has(p.status.conditions) && p.status.conditions.exists(c, has(c.reason) && c.reason == 'EvictionByEvictionAPI'))
  hunt:
    without: [drain] # It evicts pods too.
