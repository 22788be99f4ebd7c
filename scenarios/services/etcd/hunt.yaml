# Three members of etcd and their client, for a hunt.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: etcd}
spec:
  controllers: [etcd, client]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    images: {etcd: {size: 20Mi, startup: 100ms}, client: {size: 10Mi, startup: 100ms}}
    nodePools:
    - {name: node, count: 3, zones: [a], kubeletConfiguration: {nodeStatusUpdateFrequency: 1s}}    # Volumes are mounted sooner.
    - {name: client, count: 1, taints: [{key: client, effect: NoSchedule}]}
  steps:
  - kubectl: apply -f plain.yaml
  - {name: up, wait: "ready(get('StatefulSet', 'default/etcd'))"}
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
          args: ["-endpoints=etcd-0.etcd:2379,etcd-1.etcd:2379,etcd-2.etcd:2379", -for=20s, -workers=2, -pause=250ms,
            -watch=1, -lease=0.5, -compact=0.5, -defragment=0.5]
  - {name: load, wait: "get('Pod', 'default/client').status.phase != 'Pending'"}
  - {name: checked, wait: "get('Pod', 'default/client').status.phase in ['Succeeded', 'Failed']"}
  expect:
  - name: the client's checks pass
    finally: get('Pod', 'default/client').status.phase == 'Succeeded'
