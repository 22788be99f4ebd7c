# 1000 pods behind a Service start, and are then replaced by pods with another image.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: peer-roll-out, labels: {suite: speed}}
spec:
  kubernetes: v1.34
  cluster: {from: cluster.yaml}
  steps:
  - {kubectl: create service clusterip web --tcp=80}
  - {kubectl: create deployment web --image=shop/web:v1 --replicas=1000}
  - {kubectl: rollout status deployment/web}
  - {kubectl: set image deployment/web web=shop/web:v2}
  - {kubectl: rollout status deployment/web}
  expect:
  - name: no old pod is left
    finally: list('Pod', 'default').all(p, p.spec.containers[0].image == 'shop/web:v2')
  - name: all pods are available
    finally: get('Deployment', 'default/web').status.availableReplicas == 1000
  - name: the Service has a ready endpoint for each replica
    finally: >-
      list('EndpointSlice', 'default', 'kubernetes.io/service-name=web')
      .map(s, s.endpoints.filter(e, e.conditions.ready)).flatten().size() == 1000
