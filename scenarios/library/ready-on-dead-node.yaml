# This bug is still in Kubernetes v1.36 (issues 50067 and 135205). When a node stops responding, the node controller first marks the node as
# not ready, and then each of its pods. If the controller manager restarts in between, the new one finds a node that is already marked and
# leaves its pods alone. They stay ready, and their Service keeps sending requests to the dead node: for five minutes in the case of a
# Deployment, and until the node returns in the case of a DaemonSet, whose pods are never evicted.
#
# It is a race between two workers of the new controller manager, and the model always loses it. A real v1.34.3 on two cores lost it in 3 of
# 25 starts, and in 59 of 60 if the node already had its taints.
#
# The same node dies twice here. The first time, its pod leaves the Service within a minute. The second time, the controller manager restarts.
#
# Lesson: clients need health checks of their own. Alert on ready pods on nodes that are not ready.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: ready-on-dead-node
  annotations:
    description: a bug of Kubernetes v1.36 keeps the pods of a dead node in their Service if the controller manager restarts
spec:
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: gateway}
      spec:
        selector: {matchLabels: {app: gateway}}
        template:
          metadata: {labels: {app: gateway}}
          spec: {containers: [{name: main, image: "registry.example/gateway:1"}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: gateway}
      spec: {selector: {app: gateway}, ports: [{port: 80}]}
  - {name: ready, kubectl: rollout status daemonset/gateway}
  - {name: first, chaos: {kind: NodeChaos, spec: {action: crash, duration: 90s, selector: {nodes: [node-0]}}}}
  - {name: second, after: first+3m, chaos: {kind: NodeChaos, spec: {action: crash, duration: 8m, selector: {nodes: [node-0]}}}}
  - {name: restart, chaos: {kind: ControlPlaneChaos, spec: {action: restart, component: controller-manager, afterWrites: 1}}}
  expect:
  - name: normally, the pod of a dead node leaves the Service
    eventually: list('EndpointSlice', 'default', 'kubernetes.io/service-name=gateway').exists(s, s.endpoints.exists(e, !e.conditions.ready))
    after: first
    within: 70s
  - name: after the restart, it stays although the node is known to be dead
    eventually: >-
      get('Node', 'node-0').status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown') &&
      list('EndpointSlice', 'default', 'kubernetes.io/service-name=gateway').exists(s, s.endpoints.exists(e, e.nodeName == 'node-0' && e.conditions.ready))
    after: second
    within: 70s
    stable: 6m
