apiVersion: v1
kind: Node
metadata:
  name: node-1
  uid: n1
  creationTimestamp: "2026-01-01T00:00:00Z"
  labels: {node-role.kubernetes.io/worker: "", zone: a}
spec:
  taints: [{key: dedicated, value: web, effect: NoSchedule}]
status:
  capacity: {cpu: "4", memory: 8Gi, pods: "110", nvidia.com/gpu: "2"}
  addresses: [{type: InternalIP, address: 10.0.0.1}]
  conditions:
  - {type: Ready, status: "True", reason: KubeletReady, message: kubelet is posting ready status, lastHeartbeatTime: "2026-01-01T00:09:00Z", lastTransitionTime: "2026-01-01T00:00:05Z"}
  nodeInfo: {kubeletVersion: v1.36.3, architecture: amd64, kernelVersion: "6.8", osImage: Linux, operatingSystem: linux, containerRuntimeVersion: "containerd://2", bootID: b, machineID: m, systemUUID: s, kubeProxyVersion: ""}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, uid: d1, creationTimestamp: "2026-01-01T00:05:00Z", labels: {app: web}}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: shop/web:v1
        ports: [{containerPort: 8080, name: http, protocol: TCP}]
        env: [{name: MODE, value: fast}, {name: TOKEN, valueFrom: {secretKeyRef: {name: web, key: token}}}]
        readinessProbe: {httpGet: {path: /ready, port: http, scheme: HTTP}, periodSeconds: 10, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 3}
status: {replicas: 2, readyReplicas: 1, updatedReplicas: 2, availableReplicas: 1, unavailableReplicas: 2}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: web-5d
  uid: r1
  creationTimestamp: "2026-01-01T00:05:00Z"
  labels: {app: web}
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: d1, controller: true}]
spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web, pod-template-hash: 5d}}, spec: {containers: [{name: web, image: shop/web:v0}]}}}
status: {replicas: 2, readyReplicas: 1}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-10
  uid: p10
  creationTimestamp: "2026-01-01T00:05:30Z"
  labels: {app: web}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-5d, uid: r1, controller: true}]
spec:
  nodeName: node-1
  containers: [{name: web, image: "shop/web:v1", resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 2Gi}}}]
status:
  phase: Running
  qosClass: Burstable
  podIP: 10.1.0.10
  podIPs: [{ip: 10.1.0.10}]
  hostIP: 10.0.0.1
  conditions: [{type: Ready, status: "False"}]
  containerStatuses:
  - name: web
    image: shop/web:v1
    imageID: sha256:1
    containerID: containerd://1
    ready: false
    restartCount: 3
    state: {waiting: {reason: CrashLoopBackOff, message: back-off}}
    lastState: {terminated: {exitCode: 137, reason: OOMKilled, startedAt: "2026-01-01T00:08:00Z", finishedAt: "2026-01-01T00:09:15Z"}}
---
apiVersion: v1
kind: Pod
metadata: {name: web-9, uid: p9, creationTimestamp: "2026-01-01T00:05:30Z", labels: {app: web, canary: "yes"}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-5d, uid: r1, controller: true}]}
spec: {nodeName: node-1, containers: [{name: web, image: "shop/web:v1"}]}
status:
  phase: Running
  qosClass: BestEffort
  podIP: 10.1.0.9
  podIPs: [{ip: 10.1.0.9}]
  conditions: [{type: Ready, status: "True"}]
  containerStatuses: [{name: web, image: "shop/web:v1", imageID: "", ready: true, restartCount: 0, state: {running: {startedAt: "2026-01-01T00:05:40Z"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: lonely, namespace: other, creationTimestamp: "2026-01-01T00:00:30Z"}
spec: {nodeName: node-1, containers: [{name: c, image: i}]}
status: {phase: Pending, qosClass: BestEffort}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, creationTimestamp: "2026-01-01T00:05:00Z"}
spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}
status: {currentHealthy: 1, desiredHealthy: 2, expectedPods: 3, disruptionsAllowed: 0}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, creationTimestamp: "2026-01-01T00:05:00Z", finalizers: [kubernetes.io/pvc-protection]}
spec: {storageClassName: fast, accessModes: [ReadWriteOnce], volumeName: pv-1, volumeMode: Filesystem, resources: {requests: {storage: 1Gi}}}
status: {phase: Bound, accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, creationTimestamp: "2026-01-01T00:05:00Z"}
data: {GREETING: hello}
---
apiVersion: v1
kind: Event
metadata: {name: web-10.1, creationTimestamp: "2026-01-01T00:07:00Z"}
involvedObject: {kind: Pod, name: web-10, namespace: default, uid: p10, fieldPath: "spec.containers{web}"}
type: Warning
reason: BackOff
message: Back-off restarting failed container
source: {component: kubelet, host: node-1}
count: 4
firstTimestamp: "2026-01-01T00:07:00Z"
lastTimestamp: "2026-01-01T00:09:30Z"
---
apiVersion: v1
kind: Event
metadata: {name: web-10.0, creationTimestamp: "2026-01-01T00:05:30Z"}
involvedObject: {kind: Pod, name: web-10, namespace: default, uid: p10}
type: Normal
reason: Scheduled
message: Successfully assigned default/web-10 to node-1
reportingComponent: default-scheduler
eventTime: "2026-01-01T00:05:30.000000Z"
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, creationTimestamp: "2026-01-01T00:01:00Z", uid: ds1}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}, annotations: {note: "two\nlines"}}
    spec:
      nodeSelector: {zone: a}
      priorityClassName: system-node-critical
      serviceAccountName: agent
      tolerations: [{operator: Exists}, {key: b, value: v, effect: NoExecute, tolerationSeconds: 5}, {key: a, operator: Exists}]
      topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: agent}}}]
      initContainers: [{name: init, image: i, command: [sh, -c, "a\nb"]}]
      containers:
      - name: agent
        image: agent:1
        args: [--verbose]
        ports: [{containerPort: 80, protocol: TCP}, {containerPort: 81, hostPort: 81, protocol: UDP, name: dns}]
        envFrom: [{configMapRef: {name: web}}, {prefix: P_, secretRef: {name: web, optional: true}}]
        env:
        - {name: LINES, value: "1\n2"}
        - {name: NODE, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: spec.nodeName}}}
        - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: "1"}}}
        - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: 1Mi}}}
        - {name: MODE, valueFrom: {configMapKeyRef: {name: web, key: mode}}}
        resources: {requests: {memory: 100Mi}}
        livenessProbe: {exec: {command: ["true"]}, periodSeconds: 10, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 3}
        readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 10, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 3}
        startupProbe: {httpGet: {port: 80, path: /, host: h, scheme: HTTPS}, periodSeconds: 10, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 3}
        volumeMounts: [{name: logs, mountPath: /var/log, readOnly: true}, {name: cache, mountPath: /cache, subPath: a}]
      volumes:
      - {name: logs, hostPath: {path: /var/log, type: Directory}}
      - {name: cache, emptyDir: {sizeLimit: 1Gi}}
      - {name: config, configMap: {name: web}}
      - {name: secret, secret: {secretName: web, optional: true}}
      - {name: data, persistentVolumeClaim: {claimName: data}}
      - {name: info, downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}}
      - {name: all, projected: {sources: [{serviceAccountToken: {path: token, expirationSeconds: 3607}}, {configMap: {name: ca}}, {downwardAPI: {}}, {secret: {name: s}}]}}
status: {desiredNumberScheduled: 1, currentNumberScheduled: 1, numberMisscheduled: 0, numberReady: 1, numberAvailable: 1, updatedNumberScheduled: 1}
---
apiVersion: v1
kind: Service
metadata: {name: web, creationTimestamp: "2026-01-01T00:05:00Z"}
spec:
  type: NodePort
  selector: {app: web}
  clusterIP: 10.96.0.7
  clusterIPs: [10.96.0.7]
  ipFamilies: [IPv4]
  ipFamilyPolicy: SingleStack
  sessionAffinity: None
  externalTrafficPolicy: Cluster
  internalTrafficPolicy: Cluster
  ports: [{name: http, port: 80, targetPort: http, nodePort: 30080, protocol: TCP}, {name: admin, port: 81, targetPort: 8081, nodePort: 30081, protocol: TCP}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-x, labels: {kubernetes.io/service-name: web}, creationTimestamp: "2026-01-01T00:05:00Z"}
addressType: IPv4
ports: [{name: http, port: 8080, protocol: TCP}, {name: admin, port: 8081, protocol: TCP}]
endpoints:
- {addresses: [10.1.0.9], conditions: {ready: true}}
- {addresses: [10.1.0.10], conditions: {ready: false}}
- {addresses: [10.1.0.11], conditions: {ready: true}}
