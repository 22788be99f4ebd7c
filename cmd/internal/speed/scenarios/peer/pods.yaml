# 3000 pods of 10 Deployments start, as in ../pods-3k.yaml.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: peer-pods, labels: {suite: speed}}
spec:
  kubernetes: v1.34
  cluster: {from: cluster.yaml}
  steps:
  - {kubectl: create deployment web-0 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-1 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-2 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-3 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-4 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-5 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-6 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-7 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-8 --image=shop/web:v1 --replicas=300}
  - {kubectl: create deployment web-9 --image=shop/web:v1 --replicas=300}
  expect:
  - name: all pods are available
    finally: list('Deployment', 'default').filter(d, d.status.availableReplicas == 300).size() == 10
