apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: pod-life}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: node, count: 1}]
    images: {"web:*": {size: 10Mi, startup: 1s}}
  steps:
  - name: create
    at: 20s
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Pod
      metadata: {name: web}
      spec:
        terminationGracePeriodSeconds: 5
        containers:
        - name: web
          image: web:1
          readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1}
  - name: running
    wait: get('Pod', 'default/web').status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
    within: 1m
  - {name: remove, after: running+5s, kubectl: delete pod web}
