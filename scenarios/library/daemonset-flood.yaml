# Kubernetes v1.36 has this bug (issue 124388). A DaemonSet's pods tolerate disk pressure, but the kubelet rejects them. The controller
# waits longer and longer before it deletes a failed pod, and normally creates the next one only then. With maxSurge, it creates one as
# soon as none is running, also outside of roll-outs: 20 pods a second, which is its rate limit. It still deletes them one at a time, up to
# 15 minutes apart. The status counts the oldest pod of each node, so the DaemonSet looks unavailable long after the disk has space again.
#
# Here, the node reports pressure for about 15 s. With the kubelet's default of five more minutes, over 6,000 pods would be left.
#
# Lesson: use maxUnavailable instead of maxSurge, or a critical priority class, whose pods the kubelet admits.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: daemonset-flood
  annotations:
    description: a bug of Kubernetes v1.36 lets a DaemonSet with maxSurge leave hundreds of failed pods on a node with a full disk
spec:
  cluster:
    nodePools: [{name: node, count: 3, kubeletConfiguration: {evictionPressureTransitionPeriod: 5s}}]
  steps:
  - name: up
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: proxy}
      spec:
        updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
        selector: {matchLabels: {app: proxy}}
        template:
          metadata: {labels: {app: proxy}}
          spec: {containers: [{name: main, image: "registry.example/proxy:1"}]}
  - {name: ready, kubectl: rollout status daemonset/proxy}
  - {name: full, chaos: {kind: NodeChaos, spec: {action: disk-full, duration: 12s, selector: {nodes: [node-0]}}}}
  - {name: repair, after: full+4m, kubectl: delete pods -l app=proxy}
  expect:
  - name: the failed pods stay, and the DaemonSet looks unavailable although each node has a ready pod
    eventually: >-
      list('Pod', 'default', 'app=proxy').filter(p, p.status.phase == 'Failed').size() > 100 &&
      serving(get('DaemonSet', 'default/proxy')) == 3 && !ready(get('DaemonSet', 'default/proxy'))
    after: full
    within: 90s
    stable: 2m
  - name: deleting its pods repairs it
    eventually: ready(get('DaemonSet', 'default/proxy'))
    after: repair
    within: 1m
