# Two teams share 16 GPUs. Research sends a batch of long Jobs, and product sends short ones now and then.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: teams
  annotations:
    description: two teams share 16 GPUs
spec:
  timeout: 3h
  controllers: [kueue/kueue]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: gpu, count: 2, capacity: {cpu: "64", memory: 256Gi, nvidia.com/gpu: "8"}}]
    images:
      train: {runFor: 5m}
      evaluate: {runFor: 2m}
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
  - name: research
    at: 2m                              # with a fixed time, the same Jobs arrive under every policy
    workload:
      count: 12
      arrival: {poisson: {every: 10s}}
      sizes: {replicas: {values: [{value: "1"}, {value: "2"}]}}
      manifest: |
        apiVersion: batch/v1
        kind: Job
        metadata: {name: train, labels: {kueue.x-k8s.io/queue-name: research}}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: train, resources: {limits: {nvidia.com/gpu: 4}}}]
  - name: product
    at: 4m
    workload:
      count: 8
      arrival: {poisson: {every: 1m}}
      manifest: |
        apiVersion: batch/v1
        kind: Job
        metadata: {name: evaluate, labels: {kueue.x-k8s.io/queue-name: product}}
        spec:
          template:
            spec:
              restartPolicy: Never
              containers: [{name: main, image: evaluate, resources: {limits: {nvidia.com/gpu: 4}}}]
  - {name: done, kubectl: wait --for=condition=Complete job --all --timeout=2h}
