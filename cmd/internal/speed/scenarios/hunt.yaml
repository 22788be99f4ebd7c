# An application on ten nodes, for ten minutes. `fauxkube hunt` adds the faults.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: hunt}
spec:
  cluster:
    nodePools:
    - {name: node, count: 10, zones: [a, b, c], capacity: {cpu: "4", memory: 16Gi}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 10
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers:
            - name: web
              image: shop/web:v1
              resources: {requests: {cpu: 500m, memory: 256Mi}}
              readinessProbe: {httpGet: {path: /ready, port: 8080}}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: web}
      spec:
        selector: {app: web}
        ports: [{port: 80, targetPort: 8080}]
  - {name: ready, kubectl: rollout status deployment/web --timeout=5m}
  - {name: end, at: 10m, wait: "true"}
