# Reddit, 14 March 2023. The route reflectors of the cluster's network were selected by the label node-role.kubernetes.io/master. An upgrade
# to Kubernetes 1.24 removed that label from the nodes of the control plane. The selector now matched nothing, which is no error: the
# reflectors went away, the nodes lost their routes, and the site was down for 314 minutes.
#
# Calico and its routes are not simulated. Here, the reflectors are pods of DaemonSets with such selectors. One DaemonSet loses all its pods
# when the label goes, and kubectl still calls it successfully rolled out. The other one accepts either label, and keeps them.
#
# Lesson: look for selectors that use a label before you remove it, and alert on a selector that matches nothing.
# Source: "You Broke Reddit: The Pi-Day Outage", Reddit.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: reddit-2023
  labels: {suite: outages}
  annotations:
    description: an upgrade removes a label, and a selector matches nothing, which nobody reports
spec:
  acceptUnready: [daemonset/default/reflector] # Only this simulation's report says that it runs nowhere.
  cluster:
    nodePools: [{name: node, count: 3}]
  steps:
  - {name: before, kubectl: label nodes -l node-role.kubernetes.io/control-plane node-role.kubernetes.io/master=}
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: reflector}
      spec:
        selector: {matchLabels: {app: reflector}}
        template:
          metadata: {labels: {app: reflector}}
          spec:
            hostNetwork: true
            nodeSelector: {node-role.kubernetes.io/master: ""}
            tolerations: [{operator: Exists}]
            containers: [{name: main, image: "registry.example/bird:1"}]
      ---
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: careful-reflector}
      spec:
        selector: {matchLabels: {app: careful-reflector}}
        template:
          metadata: {labels: {app: careful-reflector}}
          spec:
            hostNetwork: true
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms: # One of them is enough.
                  - matchExpressions: [{key: node-role.kubernetes.io/master, operator: Exists}]
                  - matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
            tolerations: [{operator: Exists}]
            containers: [{name: main, image: "registry.example/bird:1"}]
  - name: ready
    wait: get('DaemonSet', 'default/reflector').status.numberReady == 3 && get('DaemonSet', 'default/careful-reflector').status.numberReady == 3
    within: 2m
  - {name: upgrade, after: ready+1m, kubectl: label nodes -l node-role.kubernetes.io/control-plane node-role.kubernetes.io/master-}
  - {name: status, after: upgrade+1m, kubectl: rollout status daemonset/reflector}
  - {name: later, after: status+5m, wait: "true"}
  expect:
  - name: all reflectors go
    eventually: list('Pod', 'default', 'app=reflector').size() == 0
    after: upgrade
    within: 1m
    stable: 5m
  - name: none is missed, since none is desired
    eventually: get('DaemonSet', 'default/reflector').status.desiredNumberScheduled == 0
    after: upgrade
    within: 1m
    stable: 5m
  - name: all nodes are said to be ready
    always: list('Node').all(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))
    from: ready
    outsideFaults: {}
  - name: those that accept either label stay
    always: get('DaemonSet', 'default/careful-reflector').status.numberReady == 3
    from: ready
    outsideFaults: {}
