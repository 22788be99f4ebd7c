# A table of jobs is submitted to Kueue. Its column queue names the LocalQueues of the files in policies/.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: trace
  annotations:
    description: a table of jobs of two teams on 16 GPUs
spec:
  controllers: [kueue/kueue]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: gpu, count: 2, capacity: {cpu: "64", memory: 256Gi, nvidia.com/gpu: "8"}}]
  steps:
  - name: install
    kubectl:
    - create -f install/kueue.yaml
    - rollout status deployment/kueue-controller-manager -n kueue-system
  - {name: policy, kubectl: apply -f policies/quotas.yaml}
  - name: restart                       # Kueue reads its configuration only when it starts
    kubectl:
    - rollout restart deployment/kueue-controller-manager -n kueue-system
    - rollout status deployment/kueue-controller-manager -n kueue-system
  - {name: jobs, at: 2m, jobs: {trace: trace.csv, kueue: true, withoutPodGroups: true}}
