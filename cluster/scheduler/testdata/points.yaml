# What the pods of points_test.go refer to.
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: late}, provisioner: disk, volumeBindingMode: WaitForFirstConsumer}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: zonal, labels: {topology.kubernetes.io/zone: z4}}
  spec: {csi: {driver: disk, volumeHandle: a}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: bound, namespace: default, annotations: {pv.kubernetes.io/bind-completed: "yes"}}
  spec: {volumeName: zonal, accessModes: [ReadWriteOncePod]}
- {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: unbound, namespace: default}, spec: {storageClassName: late}}
- {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: card}}
- apiVersion: resource.k8s.io/v1
  kind: ResourceSlice
  metadata: {name: cards}
  spec: {driver: card, allNodes: true, pool: {name: all, resourceSliceCount: 1}, devices: [{name: a}]}
- apiVersion: resource.k8s.io/v1
  kind: ResourceClaim
  metadata: {name: card, namespace: default, uid: card}
  spec: {devices: {requests: [{name: a, exactly: {deviceClassName: card, allocationMode: ExactCount, count: 1}}]}}
- apiVersion: scheduling.k8s.io/v1alpha2
  kind: PodGroup
  metadata: {name: pair, namespace: default}
  spec: {schedulingPolicy: {gang: {minCount: 2}}}
- apiVersion: v1
  kind: Pod
  metadata: {name: victim, namespace: default, uid: victim, labels: {app: web}}
  spec: {nodeName: n6, containers: [{name: c, resources: {requests: {cpu: "3"}}}]}
