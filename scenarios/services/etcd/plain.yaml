# Three members of etcd without TLS, for any version from 3.5.0 on.
# As in etcd's robustness tests, the limits are so small that a short load causes snapshots, and compactions in several batches.
# Half as many heartbeats as usual make a run cheaper.
# Early versions have no flag for SnapshotCatchUpEntries, so each member has a file. A version ignores the keys that it does not know.
apiVersion: v1
kind: ConfigMap
metadata: {name: etcd}
data:
  etcd-0: |
    {name: etcd-0, advertise-client-urls: "http://etcd-0.etcd:2379", initial-advertise-peer-urls: "http://etcd-0.etcd:2380",
     data-dir: /data/etcd, listen-client-urls: "http://0.0.0.0:2379", listen-peer-urls: "http://0.0.0.0:2380", heartbeat-interval: 200,
     initial-cluster: "etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380",
     snapshot-count: 25, SnapshotCatchUpEntries: 10, snapshot-catchup-entries: 10, experimental-compaction-batch-limit: 10}
  etcd-1: |
    {name: etcd-1, advertise-client-urls: "http://etcd-1.etcd:2379", initial-advertise-peer-urls: "http://etcd-1.etcd:2380",
     data-dir: /data/etcd, listen-client-urls: "http://0.0.0.0:2379", listen-peer-urls: "http://0.0.0.0:2380", heartbeat-interval: 200,
     initial-cluster: "etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380",
     snapshot-count: 25, SnapshotCatchUpEntries: 10, snapshot-catchup-entries: 10, experimental-compaction-batch-limit: 10}
  etcd-2: |
    {name: etcd-2, advertise-client-urls: "http://etcd-2.etcd:2379", initial-advertise-peer-urls: "http://etcd-2.etcd:2380",
     data-dir: /data/etcd, listen-client-urls: "http://0.0.0.0:2379", listen-peer-urls: "http://0.0.0.0:2380", heartbeat-interval: 200,
     initial-cluster: "etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380",
     snapshot-count: 25, SnapshotCatchUpEntries: 10, snapshot-catchup-entries: 10, experimental-compaction-batch-limit: 10}
---
apiVersion: v1
kind: Service
metadata: {name: etcd}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: etcd}
  ports: [{name: client, port: 2379}, {name: peer, port: 2380}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: etcd}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: etcd}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd}
spec:
  replicas: 3
  serviceName: etcd
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: etcd}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  template:
    metadata: {labels: {app: etcd}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: etcd}}}
      volumes: [{name: config, configMap: {name: etcd}}]
      containers:
      - name: etcd
        image: etcd
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        args: [--config-file=/config/$(POD)]
        ports: [{containerPort: 2379}, {containerPort: 2380}]
        readinessProbe: {httpGet: {path: /health, port: 2379}, periodSeconds: 3}
        volumeMounts: [{name: data, mountPath: /data}, {name: config, mountPath: /config}]
