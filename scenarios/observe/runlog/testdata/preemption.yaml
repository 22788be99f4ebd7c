# Three pods want the only node, which has room for one.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: preemption}
spec:
  acceptUnready: [pod/default/late]
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: node, count: 1}]}
  steps:
  - name: first
    kubectl: apply -f -
    manifest: |
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: low}, spec: {containers: [{name: c, image: "app:1", resources: {requests: {cpu: "3"}}}]}}
  - name: important
    at: 20s
    kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: vip}, spec: {priorityClassName: high, containers: [{name: c, image: "app:1", resources: {requests: {cpu: "3"}}}]}}
  - name: last
    at: 40s
    kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: late}, spec: {containers: [{name: c, image: "app:1", resources: {requests: {cpu: "3"}}}]}}
