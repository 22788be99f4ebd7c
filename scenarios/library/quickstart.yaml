# An ordinary application on six nodes: it comes up, loses a node, recovers, and rolls out a new image. Ten minutes.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: quickstart
  labels: {suite: smoke}
  annotations:
    description: an application comes up, loses a node, recovers, and rolls out a new image
spec:
  kubernetes: v1.37
  timeout: 20m
  cluster:
    controlPlane: {apiservers: 2, etcd: 3, zones: [a, b, c]}
    nodePools:
    - name: web
      count: 6
      zones: [a, b, c]
      capacity: {cpu: "4", memory: 16Gi, pods: "110"}
    images:
      "shop/web:*": {size: 120Mi, startup: 2s, readyAfter: 1s}
  steps:
  - name: up
    at: 0s
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Namespace
      metadata: {name: shop}
      ---
      apiVersion: v1
      kind: ServiceAccount
      metadata: {name: web, namespace: shop}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: web, namespace: shop}
      data: {GREETING: hello}
      ---
      apiVersion: v1
      kind: Secret
      metadata: {name: web, namespace: shop}
      stringData: {token: not-so-secret}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, namespace: shop, labels: {app: web}}
      spec:
        replicas: 4
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            serviceAccountName: web
            # A replica on a dead node is replaced after half a minute; Kubernetes' default is five.
            tolerations:
            - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
            - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
            containers:
            - name: web
              image: shop/web:v1
              ports: [{name: http, containerPort: 8080}]
              envFrom: [{configMapRef: {name: web}}]
              env:
              - name: TOKEN
                valueFrom: {secretKeyRef: {name: web, key: token}}
              resources:
                requests: {cpu: 500m, memory: 256Mi}
                limits: {memory: 256Mi}
              startupProbe:
                httpGet: {path: /healthz, port: http}
                periodSeconds: 1
                failureThreshold: 30
              readinessProbe:
                httpGet: {path: /ready, port: http}
                periodSeconds: 5
              livenessProbe:
                httpGet: {path: /healthz, port: http}
                periodSeconds: 10
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: web, namespace: shop}
      spec:
        selector: {app: web}
        ports: [{name: http, port: 80, targetPort: http}]
  - name: ready
    wait: get('Deployment', 'shop/web').status.availableReplicas == 4
    within: 5m
  # A machine that runs a replica loses power, and gets it back 4 minutes later.
  - name: crash
    after: ready+30s
    chaos:
      apiVersion: fauxkube.dev/v1alpha1
      kind: NodeChaos
      metadata: {name: lose-one, namespace: shop}
      spec: {action: crash, mode: one, duration: 4m, selector: {labelSelectors: {app: web}}}
  # The node shows as unreachable after 50 s. Its pod is evicted then, and replaced, but stays until the node can say
  # that its containers have stopped.
  - name: recovered
    wait: >-
      get('Deployment', 'shop/web').status.availableReplicas == 4 &&
      list('Pod', 'shop', 'app=web').exists(p, has(p.metadata.deletionTimestamp))
    within: 4m
  - name: back
    after: crash+4m
    wait: list('Node', '', 'pool=web').all(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))
    within: 2m
  - name: rollout
    after: back+30s
    kubectl: set image -n shop deployment/web web=shop/web:v2
  - name: rolled-out
    kubectl: rollout status -n shop deployment/web --timeout=5m
  - {name: end, at: 10m, wait: "true"}
  expect:
  - name: the application comes up
    eventually: get('Deployment', 'shop/web').status.availableReplicas == 4
    after: up
    within: 1m
    stable: 20s
  - name: the Service has an endpoint for each replica
    eventually: >-
      list('EndpointSlice', 'shop', 'kubernetes.io/service-name=web').exists(s,
        s.endpoints.filter(e, e.conditions.ready).size() == 4)
    after: up
    within: 1m
  - name: a dead node takes no more than one replica
    always: get('Deployment', 'shop/web').status.availableReplicas >= 3
    from: ready
  - name: the dead node is noticed
    eventually: list('Node', '', 'pool=web').exists(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown'))
    after: crash
    within: 2m
  - name: the lost replica is replaced
    eventually: >-
      list('Pod', 'shop', 'app=web').filter(p, !has(p.metadata.deletionTimestamp) &&
        p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')).size() == 4 &&
      list('Pod', 'shop', 'app=web').exists(p, has(p.metadata.deletionTimestamp))
    after: crash
    within: 3m
  - name: the node comes back
    eventually: list('Node', '', 'pool=web').all(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))
    after: recovered
    within: 4m
    stable: 1m
  - name: all replicas run the new image
    eventually: >-
      list('Pod', 'shop', 'app=web').filter(p, p.status.reason != 'Evicted').size() == 4 &&
      list('Pod', 'shop', 'app=web').all(p, p.status.reason == 'Evicted' || p.spec.containers[0].image == 'shop/web:v2' &&
        p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))
    after: rollout
    within: 2m
    stable: 30s
  - name: no probe fails on a healthy node
    never: events().exists(e, e.reason == 'Unhealthy' && e.message.startsWith('Liveness'))
    outsideFaults: {}
  measure:
  - {metric: pod_startup, percentile: 99, max: 20s}
  - {metric: convergence_seconds, fault: rollout, max: 2m}
  hunt: # A node that dies during a roll-out takes more. Remove this to see a hunt find that.
    ignore:
    - a dead node takes no more than one replica
