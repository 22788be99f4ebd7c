# kube-scheduler with the plugins of scheduler-plugins runs as a second scheduler. Its plugin Coscheduling binds no pod of a gang until
# all of them fit.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: coscheduling}
spec:
  controllers: [scheduler-plugins/kube-scheduler]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: 3, capacity: {cpu: "4", memory: 16Gi}}]
  steps:
  - kubectl: [create -f install/scheduler-plugins.yaml, wait --for=condition=Established crd --all, cordon node-2]
  - name: install
    kubectl: [apply -f scheduler-plugins/second-scheduler.yaml, rollout status deployment/gang-scheduler -n kube-system]
  - name: gang
    kubectl: apply -f -
    manifest: |
      apiVersion: scheduling.x-k8s.io/v1alpha1
      kind: PodGroup
      metadata: {name: train}
      spec: {minMember: 3, scheduleTimeoutSeconds: 10}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: train}
      spec:
        replicas: 3
        selector: {matchLabels: {app: train}}
        template:
          metadata: {labels: {app: train, scheduling.x-k8s.io/pod-group: train}}
          spec:
            schedulerName: gang-scheduler
            containers: [{name: main, image: train, resources: {requests: {cpu: "3"}}}]
  - {name: room, after: gang+2m, kubectl: uncordon node-2}
  expect:
  - name: no pod is bound while only two fit
    always: list('Pod', 'default').all(p, p.spec.nodeName == '')
    from: gang
    until: gang+110s
  # A change of a node does not wake pods that Coscheduling has rejected. They wait until the scheduler tries all pods again, after five minutes.
  - name: all three start once they fit
    eventually: ready(get('Deployment', 'default/train'))
    after: room
    within: 5m
