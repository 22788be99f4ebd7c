{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: ebs.csi.aws.com, reclaimPolicy: Delete, parameters: {type: gp3}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: old}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 7Gi}, csi: {driver: ebs.csi.aws.com, volumeHandle: vol-1}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: default}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}, annotations: {prometheus.io/port: ':9090'}}
    spec:
      securityContext: {seccompProfile: {type: Localhost, localhostProfile: profile.json}}
      containers:
      - name: web
        image: web:1
        args: [serve]
        resources: {requests: {cpu: 1}}
        readinessProbe: {httpGet: {path: /healthz, port: 80}}
        livenessProbe: {httpGet: {path: /healthz, port: 80}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: default}
spec:
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: 'db:1'}]}}
  volumeClaimTemplates:
  - metadata: {name: data, annotations: {helm.sh/resource-policy: keep}}
    spec: {storageClassName: fast, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
