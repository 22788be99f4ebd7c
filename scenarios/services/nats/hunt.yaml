# Three NATS servers and their client, for a hunt.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: nats}
spec:
  controllers: [nats, client]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    images: {nats: {size: 20Mi, startup: 100ms}, client: {size: 10Mi, startup: 100ms}}
    nodePools:
    - {name: node, count: 3, zones: [a], kubeletConfiguration: {nodeStatusUpdateFrequency: 1s}}    # Volumes are mounted sooner.
    - {name: client, count: 1, taints: [{key: client, effect: NoSchedule}]}
  steps:
  - kubectl: create configmap sync --from-literal=INTERVAL=always    # Otherwise a loss of power may take confirmed messages.
  - kubectl: apply -f nats.yaml
  - {name: up, wait: "ready(get('StatefulSet', 'default/nats'))"}
  - kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Pod
      metadata: {name: client}
      spec:
        restartPolicy: Never
        nodeName: client-0
        containers:
        - name: client
          image: client
          args: ["-servers=nats-0.nats,nats-1.nats,nats-2.nats", -for=25s]
  - {name: load, wait: "get('Pod', 'default/client').status.phase != 'Pending'"}
  - {name: checked, wait: "get('Pod', 'default/client').status.phase in ['Succeeded', 'Failed']"}
  expect:
  - name: the client's checks pass
    finally: get('Pod', 'default/client').status.phase == 'Succeeded'
