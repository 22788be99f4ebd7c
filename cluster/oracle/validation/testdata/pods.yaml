metadata: {name: web}
spec:
  containers:
  - name: app
    image: app:1
    command: [serve]
    args: [--fast]
    workingDir: /srv
    ports: [{name: http, containerPort: 80, hostPort: 8080, hostIP: 10.0.0.1, protocol: TCP}, {containerPort: 53, protocol: UDP}]
    terminationMessagePath: /tmp/last
    terminationMessagePolicy: FallbackToLogsOnError
    imagePullPolicy: Never
    stdin: true
    stdinOnce: true
    tty: true
  restartPolicy: OnFailure
  terminationGracePeriodSeconds: 20
  serviceAccountName: robot
  serviceAccount: robot
  automountServiceAccountToken: false
  nodeName: node-1
  imagePullSecrets: [{name: registry}]
  schedulerName: other
  priorityClassName: high
  priority: 10
  preemptionPolicy: Never
  runtimeClassName: sandbox
  enableServiceLinks: false
  readinessGates: [{conditionType: example.com/warm}]
  schedulingGroup: {podGroupName: gang}
---
# The network.
spec:
  containers: [{name: app, image: app}]
  activeDeadlineSeconds: 100
  hostname: web
  subdomain: shop
  setHostnameAsFQDN: false
  hostnameOverride: web.example.com
  hostAliases: [{ip: 10.0.0.9, hostnames: [db.example.com]}]
  dnsPolicy: None
  dnsConfig: {nameservers: [10.0.0.53], searches: [example.com.], options: [{name: ndots, value: "2"}]}
---
# The host's namespaces.
spec:
  hostNetwork: true
  hostPID: true
  hostIPC: true
  securityContext: {sysctls: [{name: vm.swappiness, value: "1"}]}
  initContainers: [{name: init, image: app, ports: [{containerPort: 81}, {containerPort: 82}]}]
  containers: [{name: app, image: app, ports: [{containerPort: 80}]}]
---
# The environment.
spec:
  volumes: [{name: files, emptyDir: {medium: Memory, sizeLimit: 1Gi}}]
  containers:
  - name: app
    image: app
    env:
    - {name: A, value: $(A)b}
    - {name: B, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}}
    - {name: C, valueFrom: {resourceFieldRef: {containerName: app, resource: limits.memory, divisor: 1Mi}}}
    - {name: D, valueFrom: {configMapKeyRef: {name: settings, key: d, optional: true}}}
    - {name: E, valueFrom: {secretKeyRef: {name: passwords, key: e, optional: true}}}
    - {name: F, valueFrom: {fileKeyRef: {volumeName: files, path: env, key: f, optional: true}}}
    envFrom: [{prefix: P_, configMapRef: {name: settings, optional: true}}, {secretRef: {name: passwords, optional: true}}]
---
# Probes and hooks.
spec:
  containers:
  - name: app
    image: app
    livenessProbe:
      httpGet: {path: /live, port: 80, host: localhost, scheme: HTTPS, httpHeaders: [{name: Accept, value: text}]}
      initialDelaySeconds: 1
      timeoutSeconds: 2
      periodSeconds: 3
      successThreshold: 1
      failureThreshold: 4
      terminationGracePeriodSeconds: 5
    readinessProbe: {grpc: {port: 90, service: health}}
    startupProbe: {tcpSocket: {port: http, host: localhost}}
    lifecycle: {postStart: {exec: {command: [warm]}}, preStop: {sleep: {seconds: 30}}, stopSignal: SIGINT}
---
# Init containers, sidecars and restarts.
spec:
  initContainers:
  - {name: init, image: app, restartPolicy: Never, restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]}
  - name: sidecar
    image: app
    restartPolicy: Always
    readinessProbe: {exec: {command: [ready]}}
    lifecycle: {postStart: {httpGet: {port: 80}}, preStop: {tcpSocket: {port: 80}}}
  containers: [{name: app, image: app}]
---
# Resources.
spec:
  resourceClaims: [{name: gpu, resourceClaimName: shared}, {name: nic, resourceClaimTemplateName: each}]
  overhead: {memory: 1Mi}
  containers:
  - name: app
    image: app
    resources:
      requests: {cpu: 1, example.com/gpu: 1}
      limits: {cpu: 2, example.com/gpu: 1, hugepages-2Mi: 4Mi, ephemeral-storage: 1Gi}
      claims: [{name: gpu, request: first}, {name: nic}]
status:
  resourceClaimStatuses: [{name: nic, resourceClaimName: made}]
  extendedResourceClaimStatus: {resourceClaimName: extended, requestMappings: [{containerName: app, resourceName: example.com/gpu, requestName: first}]}
  nodeAllocatableResourceClaimStatuses: [{resourceClaimName: shared, containers: [app], mapping: [{name: cpu, quantity: 1}], overhead: [{name: cpu, perPod: 1, perContainer: 1}]}]
  volumeHealth: [{name: data, healthConditions: [{status: Degraded, reason: Slow, message: text}], lastTransitionTime: "2001-01-01T00:00:00Z"}]
  containerStatuses:
  - name: app
    allocatedResourcesStatus: [{name: example.com/gpu, resources: [{resourceID: a, health: Healthy, message: fine}]}, {name: "claim:gpu/first"}]
---
# What can be resized.
spec:
  initContainers: [{name: init, image: app, resources: {limits: {cpu: 1, memory: 1Gi}}, resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]}]
  containers: [{name: app, image: app, resources: {limits: {cpu: 1, memory: 1Gi}}, resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]}]
status:
  containerStatuses: [{name: app, state: {running: {startedAt: "1999-01-01T00:00:00Z"}}}]
---
# Resources of the whole pod.
spec:
  resources: {requests: {memory: 1Gi}, limits: {cpu: 4, memory: 2Gi}}
  initContainers: [{name: init, image: app, resources: {requests: {cpu: 2}}}]
  containers: [{name: app, image: app, resources: {limits: {cpu: 1, hugepages-2Mi: 4Mi}}}]
---
# Scheduling, which a pod with gates may restrict further.
spec:
  containers: [{name: app, image: app}]
  schedulingGates: [{name: example.com/quota}]
  nodeSelector: {beta.kubernetes.io/os: linux}
  tolerations: [{key: example.com/slow, operator: Equal, value: "1", effect: NoExecute, tolerationSeconds: 5}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchExpressions: [{key: beta.kubernetes.io/arch, operator: In, values: [arm64]}]
          matchFields: [{key: metadata.name, operator: NotIn, values: [node-1]}]
      preferredDuringSchedulingIgnoredDuringExecution: [{weight: 5, preference: {matchExpressions: [{key: disk, operator: In, values: [fast]}]}}]
---
metadata: {labels: {other: b, tenant: a}}
spec:
  containers: [{name: app, image: app}]
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
      - labelSelector: {matchLabels: {app: db}, matchExpressions: [{key: tier, operator: In, values: [back]}]}
        namespaces: [shop]
        namespaceSelector: {matchLabels: {team: a}}
        topologyKey: zone
        matchLabelKeys: [other]
        mismatchLabelKeys: [tenant]
      preferredDuringSchedulingIgnoredDuringExecution: [{weight: 5, podAffinityTerm: {topologyKey: zone}}]
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]
      preferredDuringSchedulingIgnoredDuringExecution: [{weight: 5, podAffinityTerm: {topologyKey: zone, labelSelector: {}}}]
---
metadata: {labels: {other: b}}
spec:
  containers: [{name: app, image: app}]
  topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: failure-domain.beta.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: In, values: [front]}]}
    minDomains: 2
    nodeAffinityPolicy: Honor
    nodeTaintsPolicy: Ignore
    matchLabelKeys: [other]
---
# Security on Linux.
spec:
  os: {name: linux}
  hostUsers: false
  shareProcessNamespace: true
  securityContext:
    seLinuxOptions: {user: u, role: r, type: t, level: l}
    runAsUser: 1000
    runAsGroup: 1000
    runAsNonRoot: true
    supplementalGroups: [5]
    supplementalGroupsPolicy: Strict
    fsGroup: 6
    fsGroupChangePolicy: Always
    sysctls: [{name: net.core.somaxconn, value: "1"}, {name: kernel.sem, value: "1"}]
    seccompProfile: {type: Localhost, localhostProfile: profiles/a}
    appArmorProfile: {type: Localhost, localhostProfile: strict}
    seLinuxChangePolicy: Recursive
  containers:
  - name: app
    image: app
    securityContext:
      capabilities: {add: [NET_ADMIN], drop: [ALL]}
      privileged: false
      seLinuxOptions: {level: l}
      runAsUser: 1
      runAsGroup: 1
      runAsNonRoot: true
      readOnlyRootFilesystem: true
      allowPrivilegeEscalation: false
      procMount: Unmasked
      seccompProfile: {type: RuntimeDefault}
      appArmorProfile: {type: Unconfined}
---
# Security on Windows.
spec:
  os: {name: windows}
  hostNetwork: true
  securityContext: {windowsOptions: {gmsaCredentialSpecName: account, gmsaCredentialSpec: "{}", runAsUserName: 'shop\robot', hostProcess: true}}
  initContainers: [{name: init, image: app}]
  containers: [{name: app, image: app, securityContext: {windowsOptions: {hostProcess: true}}}]
status:
  containerStatuses: [{name: app, user: {}}]
---
# Annotations with rules of their own.
metadata:
  annotations:
    container.apparmor.security.beta.kubernetes.io/app: localhost/strict
    container.apparmor.security.beta.kubernetes.io/secrets: runtime/default
    container.seccomp.security.alpha.kubernetes.io/app: localhost/a
    seccomp.security.alpha.kubernetes.io/pod: docker/default
    controller.kubernetes.io/pod-deletion-cost: "-5"
    scheduler.alpha.kubernetes.io/tolerations: '[{"key": "a", "operator": "Exists"}]'
    scheduler.alpha.kubernetes.io/critical-pod: ""
    security.alpha.kubernetes.io/sysctls: ""
    security.alpha.kubernetes.io/unsafe-sysctls: ""
    pod.beta.kubernetes.io/init-containers: "[]"
spec:
  securityContext: {appArmorProfile: {type: RuntimeDefault}}
  initContainers: [{name: secrets, image: app}]
  containers: [{name: app, image: app, securityContext: {appArmorProfile: {type: Localhost, localhostProfile: strict}}}]
---
metadata: {annotations: {kubernetes.io/config.mirror: abc}}
spec:
  nodeName: node-1
  containers: [{name: app, image: app}]
---
# Mounts and claims.
metadata: {name: db}
spec:
  volumes:
  - {name: host, hostPath: {path: /var/log, type: Directory}}
  - {name: disk, persistentVolumeClaim: {claimName: disk, readOnly: true}}
  - name: scratch
    ephemeral:
      volumeClaimTemplate:
        metadata: {labels: {a: b}, annotations: {c: d}}
        spec:
          accessModes: [ReadWriteOnce]
          resources: {requests: {storage: 1Gi}, limits: {storage: 2Gi}}
          selector: {matchLabels: {a: b}}
          volumeName: volume
          storageClassName: fast
          volumeMode: Block
          volumeAttributesClassName: gold
          dataSource: {apiGroup: example.com, kind: Backup, name: last}
          dataSourceRef: {apiGroup: example.com, kind: Backup, name: last, namespace: ""}
  containers:
  - name: app
    image: app
    volumeMounts:
    - {name: host, mountPath: /logs, readOnly: true, recursiveReadOnly: Enabled, subPath: app, mountPropagation: None}
    - {name: scratch, mountPath: /scratch, subPathExpr: $(POD)}
    volumeDevices: [{name: disk, devicePath: /dev/disk}]
---
spec:
  containers: [{name: app, image: app}]
  volumes:
  - {name: secret, secret: {secretName: passwords, items: [{key: a, path: a, mode: 256}, {key: b, path: other/b}], defaultMode: 256, optional: true}}
  - {name: settings, configMap: {name: settings, items: [{key: a, path: a}], defaultMode: 256, optional: true}}
  - name: downward
    downwardAPI:
      defaultMode: 256
      items:
      - {path: labels, fieldRef: {fieldPath: metadata.labels}, mode: 256}
      - {path: cpu, resourceFieldRef: {containerName: app, resource: limits.cpu, divisor: 1m}}
---
spec:
  containers: [{name: app, image: app}]
  serviceAccountName: robot
  volumes:
  - name: projected
    projected:
      defaultMode: 256
      sources:
      - secret: {name: passwords, items: [{key: a, path: other}], optional: true}
      - configMap: {name: settings, items: [{key: b, path: b/c}], optional: true}
      - downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}
      - serviceAccountToken: {audience: vault, expirationSeconds: 600, path: token}
---
# Certificates.
spec:
  containers: [{name: app, image: app}]
  volumes:
  - name: projected
    projected:
      sources:
      - clusterTrustBundle: {name: "example.com:a:roots", optional: true, path: roots}
      - clusterTrustBundle: {signerName: example.com/a, labelSelector: {matchLabels: {a: b}}, path: more}
      - podCertificate: {signerName: example.com/a, keyType: ED25519, maxExpirationSeconds: 3600, credentialBundlePath: a, keyPath: b, certificateChainPath: c, userAnnotations: {example.com/a: b}}
---
# Fields whose feature gates are off.
spec:
  evictionResponders: [{name: example.com/a, priority: 1}]
  containers: [{name: app, image: app, volumeMounts: [{name: empty, mountPath: /a, bindMountOptions: [noexec]}]}]
  volumes: [{name: empty, emptyDir: {}}]
---
# Fields whose feature gates are on from v1.38.
spec:
  os: {name: linux}
  serviceAccountName: default
  containers:
  - name: app
    image: app
    livenessProbe: {httpGet: {port: 80, protocol: HTTP2}}
    readinessProbe: {grpc: {port: 81, mode: TLS}}
    startupProbe: {httpGet: {port: 80}}
    lifecycle: {preStop: {httpGet: {port: 80, protocol: HTTP1}}, stopSignal: SIGQUIT}
  volumes:
  - {name: empty, emptyDir: {mode: 1023}}
  - {name: secret, secret: {secretName: a, defaultUser: 1, items: [{key: a, path: a, user: 2}]}}
  - {name: settings, configMap: {name: a, defaultUser: 1}}
  - {name: facts, downwardAPI: {defaultUser: 1, items: [{path: a, user: 2, fieldRef: {fieldPath: metadata.name}}]}}
  - name: projected
    projected:
      defaultUser: 1
      sources:
      - serviceAccountToken: {path: a, user: 2}
      - clusterTrustBundle: {name: roots, path: b, user: 2}
      - podCertificate: {signerName: example.com/a, keyType: ED25519, keyPath: c, user: 2}
---
spec:
  containers: [{name: app, image: app}]
  volumes:
  - {name: a, csi: {driver: disk.example.com, readOnly: true, fsType: ext4, volumeAttributes: {a: b}, nodePublishSecretRef: {name: key}}}
  - {name: b, image: {reference: "model:1", pullPolicy: Always}}
  - {name: c, nfs: {server: files, path: /export, readOnly: true}}
  - {name: d, gitRepo: {repository: repo, revision: main, directory: src}}
  - {name: e, gcePersistentDisk: {pdName: disk, fsType: ext4, partition: 1, readOnly: true}}
  - {name: f, awsElasticBlockStore: {volumeID: disk, fsType: ext4, partition: 1, readOnly: true}}
---
spec:
  containers: [{name: app, image: app}]
  volumes:
  - name: a
    iscsi:
      targetPortal: 10.0.0.1:3260
      iqn: iqn.2001-04.com.example:disk
      lun: 1
      iscsiInterface: eth
      fsType: ext4
      readOnly: true
      portals: [other]
      chapAuthDiscovery: true
      chapAuthSession: true
      secretRef: {name: chap}
      initiatorName: iqn.2001-04.com.example:me
  - {name: b, glusterfs: {endpoints: gluster, path: volume, readOnly: true}}
  - {name: c, rbd: {monitors: [a], image: disk, fsType: ext4, pool: p, user: u, keyring: /k, secretRef: {name: key}, readOnly: true}}
  - {name: d, flexVolume: {driver: flex, fsType: ext4, secretRef: {name: key}, readOnly: true, options: {a: b}}}
---
spec:
  containers: [{name: app, image: app}]
  volumes:
  - {name: a, cinder: {volumeID: disk, fsType: ext4, readOnly: true, secretRef: {name: key}}}
  - {name: b, cephfs: {monitors: [a], path: /p, user: u, secretFile: /k, secretRef: {name: key}, readOnly: true}}
  - {name: c, flocker: {datasetName: data}}
  - {name: d, flocker: {datasetUUID: data}}
  - {name: e, fc: {targetWWNs: [a], lun: 1, fsType: ext4, readOnly: true}}
  - {name: f, fc: {wwids: [a]}}
  - {name: g, azureFile: {secretName: key, shareName: share, readOnly: true}}
---
spec:
  containers: [{name: app, image: app}]
  volumes:
  - {name: a, vsphereVolume: {volumePath: disk, fsType: ext4, storagePolicyName: a, storagePolicyID: b}}
  - {name: b, quobyte: {registry: "host:1", volume: v, readOnly: true, user: u, group: g, tenant: t}}
  - {name: c, azureDisk: {diskName: disk, diskURI: "https://disk", cachingMode: None, fsType: xfs, readOnly: true, kind: Dedicated}}
  - {name: d, photonPersistentDisk: {pdID: disk, fsType: ext4}}
  - {name: e, portworxVolume: {volumeID: disk, fsType: ext4, readOnly: true}}
  - {name: f, storageos: {volumeName: disk, volumeNamespace: a, fsType: ext4, readOnly: true, secretRef: {name: key}}}
  - name: g
    scaleIO: {gateway: g, system: s, secretRef: {name: key}, sslEnabled: true, protectionDomain: d, storagePool: p, storageMode: m, volumeName: v, fsType: ext4, readOnly: true}
---
# The status.
spec:
  restartPolicy: OnFailure
  initContainers: [{name: init, image: app}]
  containers: [{name: app, image: app}]
status:
  observedGeneration: 1
  phase: Running
  conditions:
  - {type: Ready, status: "True", observedGeneration: 1, lastProbeTime: "1999-01-01T00:00:00Z", lastTransitionTime: "1999-01-01T00:00:00Z", reason: Fine, message: fine}
  - {type: example.com/warm, status: "False"}
  message: fine
  reason: Fine
  nominatedNodeName: node-2
  hostIP: 10.0.0.1
  hostIPs: [{ip: 10.0.0.1}, {ip: "fd00::1"}]
  podIP: 10.1.0.1
  podIPs: [{ip: 10.1.0.1}, {ip: "fd01::1"}]
  startTime: "1999-01-01T00:00:00Z"
  qosClass: BestEffort
  resize: InProgress
  allocatedResources: {cpu: 1}
  resources: {requests: {cpu: 1}}
  initContainerStatuses: [{name: init, state: {terminated: {exitCode: 0}}}]
  containerStatuses:
  - name: app
    state: {terminated: {exitCode: 1, signal: 9, reason: Error, message: m, startedAt: "1999-01-01T00:00:00Z", finishedAt: "1999-01-01T00:00:01Z", containerID: c}}
    lastState: {waiting: {reason: Pulling, message: m}}
    ready: true
    restartCount: 1
    image: app
    imageID: id
    containerID: c
    started: true
    allocatedResources: {cpu: 1}
    resources: {limits: {cpu: 1}}
    volumeMounts: [{name: a, mountPath: /a, readOnly: true, recursiveReadOnly: Enabled, volumeStatus: {image: {imageRef: id}}}]
    user: {linux: {uid: 1, gid: 1, supplementalGroups: [2]}}
    stopSignal: SIGINT
---
# stored: ephemeral containers.
spec:
  volumes: [{name: files}, {name: disk, persistentVolumeClaim: {claimName: disk}}]
  containers: [{name: app, image: app}]
  ephemeralContainers:
  - name: debug
    image: shell
    targetContainerName: app
    command: [sh]
    args: [-i]
    workingDir: /
    env: [{name: A, value: b}]
    envFrom: [{secretRef: {name: key}}]
    volumeMounts: [{name: files, mountPath: /files}]
    volumeDevices: [{name: disk, devicePath: /dev/disk}]
    terminationMessagePath: /tmp/last
    terminationMessagePolicy: File
    imagePullPolicy: Never
    securityContext: {runAsUser: 1}
    stdin: true
    stdinOnce: true
    tty: true
status:
  qosClass: BestEffort
  ephemeralContainerStatuses: [{name: debug, state: {terminated: {exitCode: 1}}}]
---
# as is: what an ephemeral container cannot have.
spec:
  containers: [{name: app, image: app}]
  ephemeralContainers:
  - name: debug
    image: shell
    ports: [{containerPort: 80}]
    resources: {limits: {cpu: 1}}
    resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
    restartPolicy: Always
    restartPolicyRules: [{action: Restart}]
    livenessProbe: {}
    readinessProbe: {}
    startupProbe: {}
    lifecycle: {}
---
# as is: warnings about ports and variables.
spec:
  initContainers: [{name: init, image: app, ports: [{name: http, containerPort: 80, hostPort: 80, hostIP: 10.0.0.1}]}]
  containers:
  - {name: a, image: app, ports: [{name: http, containerPort: 80, hostPort: 80}], env: [{name: A, value: a}, {name: A, value: $(A)}]}
  - {name: b, image: app, ports: [{containerPort: 80}, {containerPort: 80, hostPort: 81}]}
---
# as is: rules across volumes and claims.
metadata: {name: db}
spec:
  resourceClaims: [{name: gpu, resourceClaimName: shared}]
  containers:
  - name: app
    image: app
    resources: {claims: [{name: gpu, request: a}, {name: gpu}, {name: gpu, request: b}]}
    securityContext: {allowPrivilegeEscalation: false, capabilities: {add: [CAP_SYS_ADMIN]}}
  volumes:
  - {name: a, ephemeral: {volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce, ReadWriteOncePod]}}}}
  - {name: b, persistentVolumeClaim: {claimName: db-a}}
  - {name: c, flexVolume: {driver: flex, options: {Kubernetes.io/a: b, a.k8s.io: c}}}
---
# as is: annotations that contradict fields.
metadata:
  annotations:
    container.apparmor.security.beta.kubernetes.io/a: unconfined
    container.apparmor.security.beta.kubernetes.io/b: localhost/one
    container.seccomp.security.alpha.kubernetes.io/a: runtime/default
    container.seccomp.security.alpha.kubernetes.io/b: localhost/../one
    scheduler.alpha.kubernetes.io/tolerations: '[{"key": "a b", "operator": "Lt"}]'
    controller.kubernetes.io/pod-deletion-cost: "+5"
spec:
  containers:
  - {name: a, image: app, securityContext: {seccompProfile: {type: Unconfined}}}
  - {name: b, image: app, securityContext: {seccompProfile: {type: Localhost, localhostProfile: two}, appArmorProfile: {type: Localhost, localhostProfile: two}}}
