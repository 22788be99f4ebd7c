# The descheduler runs once a minute, as a CronJob. Six replicas start in one zone while the other is cordoned, and it spreads them.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: descheduler-cronjob}
spec:
  controllers: [descheduler/descheduler]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: a, count: 2, zones: [a]}, {name: b, count: 2, zones: [b]}]
  steps:
  - kubectl: apply -f descheduler/account.yaml
  - kubectl: cordon b-0 b-1
  - kubectl:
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
            topologySpreadConstraints:
            - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: web}}}
            containers: [{name: web, image: web}]
  - kubectl: uncordon b-0 b-1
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
          maxNoOfPodsToEvictTotal: 2
          profiles:
          - name: zones
            pluginConfig:
            - {name: RemovePodsViolatingTopologySpreadConstraint, args: {}}
            plugins: {balance: {enabled: [RemovePodsViolatingTopologySpreadConstraint]}}
      ---
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: descheduler}
      spec:
        schedule: "* * * * *"
        concurrencyPolicy: Forbid
        jobTemplate:
          spec:
            template:
              spec:
                restartPolicy: Never
                serviceAccountName: descheduler
                priorityClassName: system-cluster-critical
                containers:
                - name: descheduler
                  image: registry.k8s.io/descheduler/descheduler:v0.36.0
                  args: [--policy-config-file=/etc/descheduler/policy.yaml]
                  volumeMounts: [{name: policy, mountPath: /etc/descheduler}]
                volumes: [{name: policy, configMap: {name: descheduler}}]
  expect:
  - name: the zones get equal shares
    eventually: >-
      list('Pod', 'default').filter(p, has(p.spec.nodeName) && p.spec.nodeName.startsWith('b-')).size() >= size(list('Pod', 'default')) / 2
    after: install
    within: 4m
  - name: a Job ends by itself
    eventually: has(get('CronJob', 'kube-system/descheduler').status.lastSuccessfulTime)
  hunt:
    without: [node deletion] # The steps name nodes, and fail if one is gone.
