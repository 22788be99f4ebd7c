# NRE Labs, December 2018. The cluster had a single control-plane host. The liveness probe of its etcd began to fail, although etcd was healthy,
# and nobody found out why. The kubelet killed etcd about two minutes after each start, and waited longer each time before it started it again.
# Running pods went on, but every lesson needed new ones. Rebuilding the cluster did not help; removing the probe did.
#
# This cluster has three such hosts. First the probe fails on one of them, and nobody notices. Then it fails on all, as it did on the only one.
#
# Lesson: a liveness probe that is wrong causes the outage that it is meant to end. Watch restart counts, and have three members.
# Source: "December 4 - NRE Labs Outage Post-Mortem", Matt Oswalt.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: nre-labs-2018
  labels: {suite: outages}
  annotations:
    description: a liveness probe fails by mistake, and the kubelet kills etcd again and again
spec:
  timeout: 1h
  cluster:
    controlPlane: {apiservers: 3, etcd: 3}
    nodePools: [{name: node, count: 2}]
  steps:
  - {name: up, kubectl: create deployment lessons --image=nre/lesson:1 --replicas=1}
  - name: one
    after: up+30s
    chaos: {kind: RuntimeChaos, spec: {action: liveness-failure, images: ["*/etcd"], mode: all, selector: {nodes: [cp-0]}, duration: 10m}}
  - {name: lesson, after: one+9m, kubectl: scale deployment lessons --replicas=2}
  - name: all
    after: one+11m
    chaos: {kind: RuntimeChaos, spec: {action: liveness-failure, images: ["*/etcd"], mode: all, selector: {nodes: [cp-*]}, duration: 15m}}
  - {name: refused, after: all+12m, kubectl: scale deployment lessons --replicas=3, mayFail: true}
  - {name: removed, after: all+21m, kubectl: scale deployment lessons --replicas=4}
  expect:
  - name: the kubelet kills etcd again and again
    eventually: get('Pod', 'kube-system/etcd-cp-0').status.containerStatuses[0].restartCount >= 4
    after: one
    within: 9m
    outsideFaults: {stopAtFirst: true}
  - name: with two other members, lessons start all the same
    eventually: get('Deployment', 'default/lessons').status.availableReplicas == 2
    after: lesson
    within: 30s
  - name: without them, no lesson starts
    never: get('Deployment', 'default/lessons').spec.replicas == 3
  - name: without the probe, lessons start again
    eventually: get('Deployment', 'default/lessons').status.availableReplicas == 4
    after: removed
    within: 1m
  hunt: # A fault at any earlier time moves the seconds in which etcd is up between two kills, and the request can hit them.
    ignore:
    - without them, no lesson starts
