# A bug of controller-runtime v0.24.1, here in Karpenter. If a manager's context ends while it waits for its caches, the loop that waits does
# not return (pkg/manager/runnable_group.go:192). It uses a whole core until the caches are full, which here they never are.
# Fails: controller-hang
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: manager-spins-when-stopped}
spec:
  cluster:
    autoscaler: real-karpenter
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: worker, count: 0, autoscaling: {max: 3}}]
  steps:
  - name: fault # Without the permission for VolumeAttachments, the caches of the next pod stay incomplete.
    kubectl: >-
      patch clusterrole karpenter --type=json -p '[{"op": "remove", "path": "/rules/4"}]'
  - {at: 5s, kubectl: delete pods --all -n karpenter --wait=false}
  - {at: 15s, kubectl: delete pods --all -n karpenter --wait=false}
