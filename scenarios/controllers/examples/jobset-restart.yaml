# A JobSet whose workers wait for a leader is restarted because a pod is lost, and then suspended and resumed. For fauxkube hunt.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: jobset-restart}
spec:
  controllers: [jobset/jobset]
  assumeAddOns: true
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 2, capacity: {cpu: "8", memory: 32Gi}}]
    images:
      work: {runFor: 30s}
  steps:
  - name: install
    kubectl:
    - create -f install/jobset.yaml
    - rollout status deployment/jobset-controller-manager -n jobset-system
  - name: create
    kubectl: apply -f -
    manifest: |
      apiVersion: jobset.x-k8s.io/v1alpha2
      kind: JobSet
      metadata: {name: train}
      spec:
        failurePolicy: {maxRestarts: 20}
        replicatedJobs:
        - name: leader
          template:
            spec:
              backoffLimit: 0
              template: {spec: {restartPolicy: Never, containers: [{name: main, image: work}]}}
        - name: worker
          dependsOn: [{name: leader, status: Ready}]
          template:
            spec:
              backoffLimit: 0
              template: {spec: {restartPolicy: Never, containers: [{name: main, image: work}]}}
  - name: working # If its node is cut off, a pod is never reported as running.
    wait: list('Pod', 'default', 'jobset.sigs.k8s.io/replicatedjob-name=worker').exists(p, p.status.phase in ['Running', 'Succeeded'])
  - {name: lose, kubectl: delete pod -l jobset.sigs.k8s.io/replicatedjob-name=worker --wait=false}
  - {name: suspend, after: lose+10s, kubectl: "patch jobset train --type=merge -p '{\"spec\":{\"suspend\":true}}'"}
  - {name: resume, after: suspend+5s, kubectl: "patch jobset train --type=merge -p '{\"spec\":{\"suspend\":false}}'"}
  expect:
  - name: no Job is of an attempt that has not begun
    always: >-
      list('Job', 'default', '').all(j, int(j.metadata.labels['jobset.sigs.k8s.io/restart-attempt']) <= get('JobSet', 'default/train').status.restarts)
    from: create
  - name: the JobSet completes with both Jobs of its last attempt
    eventually: >-
      get('JobSet', 'default/train').status.terminalState == 'Completed' &&
      list('Job', 'default', '').filter(j, j.status.succeeded == 1 &&
        int(j.metadata.labels['jobset.sigs.k8s.io/restart-attempt']) == get('JobSet', 'default/train').status.restarts).size() == 2
    after: resume
    within: 10m
