# 1000 nodes with kubelets and no workloads, for four hours: the cost of heartbeats.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: idle-hours}
spec:
  timeout: 5h
  cluster:
    nodePools:
    - {name: node, count: 1000, zones: [a, b, c]}
  steps:
  - {name: end, at: 4h, wait: "true"}
  expect:
  - name: all nodes are ready
    finally: list('Node', '', 'pool=node').filter(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')).size() == 1000
