# A scheduler for the pods whose schedulerName is gang-scheduler.
apiVersion: v1
kind: ServiceAccount
metadata: {name: gang-scheduler, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: gang-scheduler}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: gang-scheduler, namespace: kube-system}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: gang-scheduler, namespace: kube-system}
data:
  config.yaml: |
    apiVersion: kubescheduler.config.k8s.io/v1
    kind: KubeSchedulerConfiguration
    leaderElection: {leaderElect: false}
    profiles:
    - schedulerName: gang-scheduler
      plugins:
        multiPoint: {enabled: [{name: Coscheduling}]}
        queueSort: {enabled: [{name: Coscheduling}], disabled: [{name: "*"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gang-scheduler, namespace: kube-system}
spec:
  selector: {matchLabels: {app: gang-scheduler}}
  template:
    metadata: {labels: {app: gang-scheduler}}
    spec:
      serviceAccountName: gang-scheduler
      containers:
      - name: scheduler
        image: registry.k8s.io/scheduler-plugins/kube-scheduler:v0.36.8
        command: [kube-scheduler, --config=/etc/scheduler/config.yaml]
        readinessProbe: {httpGet: {path: /readyz, port: 10259, scheme: HTTPS}}
        volumeMounts: [{name: config, mountPath: /etc/scheduler}]
      volumes: [{name: config, configMap: {name: gang-scheduler}}]
