spec:
  accessModes: [ReadWriteOnce]
  selector: {matchLabels: {a: b}, matchExpressions: [{key: c, operator: In, values: [d]}]}
  resources: {requests: {storage: 2Gi}, limits: {storage: 4Gi}}
  volumeName: volume
  storageClassName: fast
  volumeMode: Block
  volumeAttributesClassName: gold
status:
  phase: Bound
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1}
  conditions: [{type: Resizing, status: "True", lastProbeTime: "1999-01-01T00:00:00Z", lastTransitionTime: "1999-01-01T00:00:00Z", reason: Asked, message: soon}]
  allocatedResources: {storage: 2Gi}
  allocatedResourceStatuses: {storage: NodeResizePending}
  currentVolumeAttributesClassName: silver
  healthStatus: {healthConditions: [{status: Degraded, reason: Slow, message: text}], lastTransitionTime: "2001-01-01T00:00:00Z"}
  modifyVolumeStatus: {targetVolumeAttributesClassName: gold, status: Pending}
---
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: last}
---
metadata: {annotations: {volume.beta.kubernetes.io/storage-class: fast}}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}}
  dataSourceRef: {apiGroup: example.com, kind: Backup, name: last, namespace: ""}
