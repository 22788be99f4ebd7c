# The webhook fails closed, so new pods wait for it.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: injector}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 5}]
    webhooks:
    - {name: policy.example.com, patch: [{op: add, path: /metadata/labels/mesh, value: joined}]}
  hunt:
    ignore: [stale-endpoints, leaked-replicaset]
  expect:
  - name: every pod is in the mesh
    always: >-
      list('Pod', 'default', 'app=web').all(p, 'mesh' in p.metadata.labels)
    from: ready
  steps:
  - name: base
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: policy}
      spec:
        replicas: 1
        selector: {matchLabels: {app: policy}}
        template:
          metadata: {labels: {app: policy}}
          spec:
            containers:
            - name: policy
              image: example/policy:1
              ports: [{containerPort: 8080}]
              readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: policy}
      spec: {selector: {app: policy}, ports: [{port: 8080}]}
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata: {name: policy}
      webhooks:
      - name: policy.example.com
        clientConfig: {service: {namespace: default, name: policy, port: 8080}}
        rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
        objectSelector: {matchExpressions: [{key: app, operator: In, values: [web]}]}
        failurePolicy: Fail
        timeoutSeconds: 2
        sideEffects: None
        admissionReviewVersions: [v1]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: mail}
      spec:
        replicas: 1
        selector: {matchLabels: {app: mail}}
        template:
          metadata: {labels: {app: mail}}
          spec:
            containers:
            - name: mail
              image: example/mail:1
              ports: [{containerPort: 8080}]
              readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: search}
      spec:
        replicas: 1
        selector: {matchLabels: {app: search}}
        template:
          metadata: {labels: {app: search}}
          spec:
            containers:
            - name: search
              image: example/search:1
              ports: [{containerPort: 8080}]
              readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}
  - {name: based, after: base+25s, wait: "list('Pod', 'default').all(p, ready(p) || p.status.phase == 'Failed')", within: 5m}
  - name: up
    after: based+10s
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 2
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}
            containers:
            - name: web
              image: example/web:1
              ports: [{containerPort: 8080}]
              readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}
  - {name: ready, after: up+25s, wait: "list('Pod', 'default').all(p, ready(p) || p.status.phase == 'Failed')", within: 5m}
