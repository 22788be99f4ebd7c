# A bug of Kubernetes v1.36, which shows while Kueue's webhook for pods is down. The Job controller notes a pod that is being deleted as
# failed, and cannot remove its finalizer. If the pod then succeeds, it counts towards the completions (pkg/controller/job/job_controller.go:1756),
# but stays a failure in the status. The Job is Complete with one failed pod, and none that succeeded.
# Fails: a complete Job has a pod that succeeded
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: job-completes-without-success}
spec:
  controllers: [kueue/kueue]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 1, capacity: {cpu: "8", memory: 32Gi}}]
    images:
      work: {runFor: 20s, ignoreSigterm: true}
  steps:
  - name: install
    kubectl:
    - create -f ../install/kueue.yaml
    - rollout status deployment/kueue-controller-manager -n kueue-system
    - apply -f ../kueue/one-cpu.yaml
  - name: first
    kubectl: apply -f -
    manifest: |
      apiVersion: batch/v1
      kind: Job
      metadata: {name: first, labels: {kueue.x-k8s.io/queue-name: one-cpu}}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: main, image: work, resources: {requests: {cpu: "1"}}}]
  - name: running
    wait: list('Pod', 'default', '').exists(p, p.status.phase == 'Running')
  - {name: fault, after: running+12s, chaos: {kind: ControllerChaos, spec: {action: kill}}}
  - {name: evict, after: running+15s, kubectl: delete pod -l job-name=first --wait=false}
  - {name: done, kubectl: wait --for=condition=Complete job/first --timeout=5m}
  expect:
  - name: a complete Job has a pod that succeeded
    finally: get('Job', 'default/first').status.succeeded == 1
