apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: generated}
spec:
  kubernetes: "1.36" # The faults meet only with the draws of this version.
  timeout: 1h
  cluster:
    controlPlane: {apiservers: 1, etcd: 3}
    nodePools: [{name: node, count: 3, zones: [a, b, c]}]
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |-
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 4, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "app:1", resources: {requests: {cpu: 250m}}, readinessProbe: {httpGet: {path: /, port: 80}}, livenessProbe: {httpGet: {path: /, port: 80}}}]}}}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}
  - name: ready
    wait: ready(get('Deployment', 'default/web'))
    within: 2m
  - name: fault1
    after: ready+1m22s
    chaos:
      kind: WatchChaos
      spec: {action: drop-connection, mode: one, component: kubelet}
  - name: fault2
    after: ready+32s
    chaos:
      apiVersion: chaos-mesh.org/v1alpha1
      kind: NetworkChaos
      metadata: {name: chaos, namespace: default}
      spec:
        action: delay
        mode: one
        selector: {nodeSelectors: {pool: node}}
        duration: 20s
        delay: {latency: 10ms, jitter: 1ms, correlation: "0"}
  - name: fault3
    after: ready+1m19s
    chaos:
      apiVersion: chaos-mesh.org/v1alpha1
      kind: PodChaos
      spec:
        action: pod-kill
        mode: one
        selector: {expressionSelectors: [{key: app, operator: Exists}]}
        duration: 10s
  - name: fault4
    after: ready+8s
    chaos:
      kind: NetworkChaos
      spec:
        action: corrupt
        mode: random-max-percent
        value: "100"
        selector: {nodes: [cp-*]}
        duration: 1m30s
        corrupt: {corrupt: "20", correlation: "25"}
