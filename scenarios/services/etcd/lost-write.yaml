# A single member of etcd 3.5.0 confirms a write before it is on the disk (etcd-io/etcd#14370).
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: lost-write}
spec:
  seeds: 1-8
  controllers: [etcd, client]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    images: {etcd: {size: 20Mi, startup: 100ms}, client: {size: 10Mi, startup: 100ms}}
    nodePools:
    - {name: node, count: 1, zones: [a]}
    - {name: client, count: 1, taints: [{key: client, effect: NoSchedule}]}
  steps:
  - kubectl: apply -f single.yaml
  - {name: up, wait: "ready(get('StatefulSet', 'default/etcd'))"}
  - kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Pod
      metadata: {name: client}
      spec:
        restartPolicy: Never
        nodeName: client-0
        containers: [{name: client, image: client, args: ["-endpoints=etcd:2379", -for=5s, -workers=3, -pause=10ms]}]
  - {name: load, wait: "get('Pod', 'default/client').status.phase == 'Running'"}
  - name: slow-disk
    chaos:
      kind: IOChaos
      spec:
        action: latency
        volumePath: /data
        methods: [fsync]
        delay: 20ms
        percent: 100
        duration: 5s
        mode: all
        selector: {labelSelectors: {app: etcd}}
  - name: power
    after: load+4s
    chaos:
      kind: NodeChaos
      spec: {action: reboot, duration: 2s, mode: all, selector: {labelSelectors: {app: etcd}}}
  - wait: get('Pod', 'default/client').status.phase in ['Succeeded', 'Failed']
  expect:
  - name: the client's checks pass
    finally: get('Pod', 'default/client').status.phase == 'Succeeded'
