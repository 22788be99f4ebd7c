# Six replicas start while two of three nodes are cordoned. The descheduler then spreads them, as fast as their budget allows.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: descheduler}
spec:
  controllers: [descheduler/descheduler]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 3, capacity: {cpu: "4", memory: 16Gi}}]
  steps:
  - kubectl: cordon node-1 node-2
  - name: crowd
    kubectl:
    - apply -f -
    - rollout status deployment/web
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 6
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: web, resources: {requests: {cpu: 500m}}}]
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: web}
      spec: {maxUnavailable: 2, selector: {matchLabels: {app: web}}}
  - kubectl: uncordon node-1 node-2
  - kubectl: apply -f descheduler/account.yaml
  - name: install
    kubectl: apply -n kube-system -f -
    manifest: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: descheduler}
      data:
        policy.yaml: |
          apiVersion: descheduler/v1alpha2
          kind: DeschedulerPolicy
          profiles:
          - name: spread
            pluginConfig:
            - {name: DefaultEvictor, args: {nodeFit: true}}
            - {name: RemoveDuplicates, args: {}}
            plugins: {balance: {enabled: [RemoveDuplicates]}}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: descheduler}
      spec:
        selector: {matchLabels: {app: descheduler}}
        template:
          metadata: {labels: {app: descheduler}}
          spec:
            serviceAccountName: descheduler
            priorityClassName: system-cluster-critical
            containers:
            - name: descheduler
              image: registry.k8s.io/descheduler/descheduler:v0.36.0
              args: [--policy-config-file=/etc/descheduler/policy.yaml, --descheduling-interval=30s, --v=1]
              volumeMounts: [{name: policy, mountPath: /etc/descheduler}]
            volumes: [{name: policy, configMap: {name: descheduler}}]
  expect:
  - name: the budget is kept
    always: get('Deployment', 'default/web').status.readyReplicas >= 4
    from: install
    outsideFaults: {}
  - name: the first node keeps only its share
    eventually: list('Pod', 'default', 'app=web').filter(p, p.spec.nodeName == 'node-0').size() <= 2
    after: install
    within: 3m
