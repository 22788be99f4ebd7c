# pods-3k.yaml with further steps, of which one fails the run. Its experiments use their whole budget.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: failing-3k, labels: {suite: speed}}
spec:
  cluster:
    controlPlane: {cpu: 4}
    controllerManager: {extraArgs: {kube-api-qps: 1000, kube-api-burst: 1000}}
    scheduler: {extraArgs: {kube-api-qps: 5000, kube-api-burst: 5000}}
    nodePools:
    - {name: first, count: 10, zones: [a, b, c], kubelet: {stages: ../../../../cluster/kubelet/stages/testdata/fast.yaml}}
    - {name: node, count: 90, zones: [a, b, c], kubelet: {stages: ../../../../cluster/kubelet/stages/testdata/fast.yaml}}
  steps:
  - forEach: first-*
    steps:
    - {name: create, kubectl: create deployment $node --image=shop/web:v1 --replicas=300}
  - {name: label, at: 30s, kubectl: label deployment first-0 team=shop}
  - {name: shrink, kubectl: scale deployment first-1 --replicas=299}
  - {name: note, kubectl: annotate deployment first-2 owner=shop}
  expect:
  - name: all pods are available
    finally: list('Deployment').filter(d, d.metadata.namespace == 'default' && d.status.availableReplicas == 300).size() == 10
