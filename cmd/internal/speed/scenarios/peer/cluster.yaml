# The cluster of `make bench-peer`. cmd/fauxkube/internal/realplane/peerplane_test.go starts the same one with the real programs.
# Run the scenarios of this folder from the root of the repository, or open the stages with --allow-files.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: peer-cluster, labels: {suite: speed}}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, cpu: 4, external: true}
    controllerManager: {extraArgs: {kube-api-qps: 1000, kube-api-burst: 1000}}
    scheduler: {extraArgs: {kube-api-qps: 5000, kube-api-burst: 5000}}
    nodePools:
    - {name: node, count: 100, zones: [a, b, c], kubelet: {stages: ../../../../../cluster/kubelet/stages/testdata/fast.yaml}}
