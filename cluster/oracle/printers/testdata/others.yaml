# Objects of the kinds that scenarios/inputs/kubectl/testdata/objects.yaml does not have.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, creationTimestamp: "2026-01-01T00:00:00Z", labels: {a: b}}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 9
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}
  - {type: Resource, resource: {name: memory, target: {type: AverageValue, averageValue: 1Gi}}}
  - {type: ContainerResource, containerResource: {name: cpu, container: web, target: {type: Utilization, averageUtilization: 70}}}
  - {type: ContainerResource, containerResource: {name: cpu, container: web, target: {type: AverageValue, averageValue: 100m}}}
  - {type: Pods, pods: {metric: {name: rps}, target: {type: AverageValue, averageValue: 1k}}}
  - {type: Object, object: {metric: {name: hits}, describedObject: {kind: Ingress, name: main}, target: {type: Value, value: 10k}}}
  - {type: Object, object: {metric: {name: hits}, describedObject: {kind: Ingress, name: main}, target: {type: AverageValue, averageValue: 10k}}}
  - {type: External, external: {metric: {name: queue}, target: {type: Value, value: "30"}}}
  - {type: External, external: {metric: {name: queue}, target: {type: AverageValue, averageValue: "30"}}}
  behavior:
    scaleUp: {stabilizationWindowSeconds: 0, selectPolicy: Min, policies: [{type: Pods, value: 4, periodSeconds: 15}, {type: Percent, value: 100, periodSeconds: 15}]}
    scaleDown: {stabilizationWindowSeconds: 300}
status:
  currentReplicas: 3
  desiredReplicas: 4
  currentMetrics:
  - {type: Resource, resource: {name: cpu, current: {averageUtilization: 80, averageValue: 40m}}}
  - {type: Resource, resource: {name: memory, current: {averageValue: 700Mi}}}
  - {type: ContainerResource, containerResource: {name: cpu, container: web, current: {averageUtilization: 75, averageValue: 30m}}}
  - {type: ContainerResource, containerResource: {name: cpu, container: web, current: {averageValue: 30m}}}
  - {type: Pods, pods: {metric: {name: rps}, current: {averageValue: "900"}}}
  - {type: Object, object: {metric: {name: hits}, describedObject: {kind: Ingress, name: main}, current: {value: 9k}}}
  conditions:
  - {type: AbleToScale, status: "True", reason: ReadyForNewScale, message: recommended size matches current size}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: new}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 9, metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization}}}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: work, annotations: {note: x}}
spec:
  parallelism: 3
  completions: 30
  completionMode: Indexed
  backoffLimit: 6
  suspend: false
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 60
  selector: {matchLabels: {job: work}}
  template: {metadata: {labels: {job: work}}, spec: {restartPolicy: Never, containers: [{name: c, image: c}]}}
status:
  active: 2
  ready: 1
  succeeded: 28
  startTime: "2026-01-01T00:00:00Z"
  completionTime: "2026-01-01T00:03:20Z"
  completedIndexes: 0,2,4,6,8,10,12,14,16,18,20,22,24,26,28,30,32,34,36
---
apiVersion: batch/v1
kind: Job
metadata: {name: plain}
spec: {template: {spec: {containers: [{name: c, image: c}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: 0 3 * * *
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  suspend: true
  startingDeadlineSeconds: 60
  successfulJobsHistoryLimit: 3
  jobTemplate: {spec: {parallelism: 2, activeDeadlineSeconds: 5, template: {spec: {containers: [{name: c, image: c}]}}}}
status: {lastScheduleTime: "2026-01-01T02:00:00Z", active: [{kind: Job, name: nightly-1}, {kind: Job, name: nightly-2}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: empty}
spec: {schedule: "@daily", jobTemplate: {spec: {template: {spec: {containers: [{name: c, image: c}]}}}}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {team: a}}
status:
  phase: Terminating
  conditions: [{type: NamespaceContentRemaining, status: "True", reason: SomeResourcesRemain, message: pods are left, lastTransitionTime: "2026-01-01T00:03:20Z"}]
---
apiVersion: v1
kind: Namespace
metadata: {name: bare}
status: {phase: Active}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: limits, namespace: shop}
spec: {scopes: [NotTerminating, BestEffort], hard: {pods: "5"}}
status: {hard: {pods: "5", requests.memory: 4Gi, requests.cpu: "2"}, used: {pods: "3", requests.memory: "1000000", requests.cpu: 500m}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: one, namespace: shop}
spec: {limits: [{type: Container, max: {cpu: "2"}, default: {cpu: "1"}, defaultRequest: {cpu: 100m}}, {type: PersistentVolumeClaim, min: {storage: 1Gi}}]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk, finalizers: [kubernetes.io/pv-protection]}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Delete
  storageClassName: fast
  volumeMode: Filesystem
  claimRef: {namespace: default, name: data}
  csi: {driver: disk.example.com, volumeHandle: vol-1, fsType: ext4, volumeAttributes: {one: "1", two: "2"}}
  nodeAffinity:
    required:
      nodeSelectorTerms:
      - {matchExpressions: [{key: zone, operator: In, values: [a, b]}, {key: fast, operator: Exists}]}
status: {phase: Bound}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: folder}
spec: {capacity: {storage: 1Gi}, hostPath: {path: /data}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: local}
spec: {capacity: {storage: 1Gi}, local: {path: /data}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: share}
spec: {capacity: {storage: 1Gi}, nfs: {server: nfs, path: /data}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: disk.example.com
parameters: {type: ssd}
reclaimPolicy: Delete
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
mountOptions: [noatime]
allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a, b]}, {key: rack, values: [r]}]}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: slow}
provisioner: disk.example.com
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {b: "two\nlines", a: x}
binaryData: {c: AAEC}
---
apiVersion: v1
kind: Secret
metadata: {name: password}
type: Opaque
data: {password: c2VjcmV0}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: robot}
imagePullSecrets: [{name: one}, {name: two}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: plain}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: high}
value: 1000
preemptionPolicy: PreemptLowerPriority
description: before others
---
apiVersion: v1
kind: Endpoints
metadata: {name: web}
subsets:
- {addresses: [{ip: 10.0.0.1}, {ip: 10.0.0.2}], notReadyAddresses: [{ip: 10.0.0.3}], ports: [{port: 80, protocol: TCP}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: bare}
addressType: IPv4
endpoints: []
