# The default cluster without workloads, for an hour: the cost of an idle control plane.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: idle-hour}
spec:
  timeout: 70m
  steps:
  - {name: end, at: 1h, wait: "true"}
  expect:
  - name: all nodes are ready
    finally: list('Node').filter(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')).size() == 6
