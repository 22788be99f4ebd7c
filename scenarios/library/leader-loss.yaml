# In the middle of a roll-out the store's leader dies, and then a whole control-plane host.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: leader-loss
  labels: {suite: faults}
  annotations:
    description: the store's leader and a control-plane host die during a roll-out
spec:
  cluster:
    controlPlane: {apiservers: 3, etcd: 3, zones: [a, b, c]}
    nodePools: [{name: node, count: 6, zones: [a, b, c]}]
  steps:
  - name: up
    at: 0s
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 12
        minReadySeconds: 5
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers:
            - name: web
              image: registry.example/web:1
              resources: {requests: {cpu: 250m}}
              readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 2}
  - name: ready
    wait: get('Deployment', 'default/web').status.availableReplicas == 12
    within: 3m
  - {name: rollout, kubectl: set image deployment/web web=registry.example/web:2}
  # The member comes back after half a minute and catches up.
  - name: leader
    after: rollout+2s
    chaos: {kind: EtcdChaos, spec: {action: leader-kill, duration: 30s}}
  - name: host
    after: leader+45s
    chaos: {kind: NodeChaos, spec: {action: crash, mode: one, selector: {nodes: [cp-*]}}}
  - {name: later, after: host+3m, kubectl: scale deployment/web --replicas=15}
  expect:
  - name: the roll-out ends all the same
    eventually: >-
      get('Deployment', 'default/web').status.observedGeneration == get('Deployment', 'default/web').metadata.generation &&
      get('Deployment', 'default/web').status.updatedReplicas == 12 &&
      get('Deployment', 'default/web').status.availableReplicas == 12 && get('Deployment', 'default/web').status.replicas == 12
    after: rollout
    within: 5m
  - name: two members go on taking writes
    eventually: get('Deployment', 'default/web').status.availableReplicas == 15
    after: later
    within: 2m
    stable: 30s
  - name: no pod is evicted for the control plane's troubles
    never: events().exists(e, e.reason == 'TaintManagerEviction')
    outsideFaults: {}
