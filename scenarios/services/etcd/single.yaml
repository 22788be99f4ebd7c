# A single member of etcd, without TLS.
apiVersion: v1
kind: Service
metadata: {name: etcd}
spec: {selector: {app: etcd}, ports: [{port: 2379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: etcd}
spec:
  selector: {matchLabels: {app: etcd}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  template:
    metadata: {labels: {app: etcd}}
    spec:
      containers:
      - name: etcd
        image: etcd
        args: [--data-dir=/data/etcd, "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://etcd:2379"]
        env:    # Snapshots and batches of a compaction are small, as in etcd's robustness tests. 3.7 ignores the second.
        - {name: ETCD_SNAPSHOT_COUNT, value: "100"}
        - {name: ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT, value: "10"}
        readinessProbe: {httpGet: {path: /health, port: 2379}, periodSeconds: 2}
        volumeMounts: [{name: data, mountPath: /data}]
