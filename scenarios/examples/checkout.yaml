# The guide to hunts uses this scenario. It holds, but has a weakness that needs two things at once.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: checkout}
spec:
  cluster:
    nodePools: [{name: node, count: 4}]
    images: {shop/checkout: {readyAfter: 30s}}
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: checkout}
      spec:
        replicas: 3
        strategy: {rollingUpdate: {maxUnavailable: 2}}
        selector: {matchLabels: {app: checkout}}
        template:
          metadata: {labels: {app: checkout}}
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: checkout}}}
            containers:
            - {name: checkout, image: shop/checkout:1, readinessProbe: {tcpSocket: {port: 8080}}}
      ---
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: checkout}
      spec: {maxUnavailable: 1, selector: {matchLabels: {app: checkout}}}
  - {name: ready, kubectl: rollout status deployment/checkout}
  expect:
  - name: a replica serves
    always: serving(get('Deployment', 'default/checkout')) >= 1
    from: ready
