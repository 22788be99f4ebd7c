# 1000 pods behind a Service start. Then a node is lost, and ten minutes pass.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: peer-lost-node, labels: {suite: speed}}
spec:
  kubernetes: v1.34
  cluster: {from: cluster.yaml}
  steps:
  - {kubectl: create service clusterip web --tcp=80}
  - {kubectl: create deployment web --image=shop/web:v1 --replicas=1000}
  - {kubectl: rollout status deployment/web}
  - {name: loss, chaos: {kind: NodeChaos, spec: {action: crash, selector: {nodes: [node-0]}}}}
  - {after: loss+10m, kubectl: get node node-0}
  expect:
  - name: the pods of the lost node are evicted
    finally: >-
      list('Pod', 'default').exists(p, p.spec.nodeName == 'node-0') &&
      list('Pod', 'default').all(p, has(p.metadata.deletionTimestamp) == (p.spec.nodeName == 'node-0'))
  - name: they are replaced
    finally: get('Deployment', 'default/web').status.availableReplicas == 1000
  - name: the Service has a ready endpoint for each replica
    finally: >-
      list('EndpointSlice', 'default', 'kubernetes.io/service-name=web')
      .map(s, s.endpoints.filter(e, e.conditions.ready)).flatten().size() == 1000
