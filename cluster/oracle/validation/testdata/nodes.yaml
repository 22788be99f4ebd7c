spec:
  podCIDR: 10.1.0.0/24
  podCIDRs: [10.1.0.0/24, "fd01::/64"]
  providerID: cloud://1
  unschedulable: true
  taints: [{key: example.com/slow, value: very, effect: NoSchedule, timeAdded: "1999-01-01T00:00:00Z"}]
  externalID: old
status:
  capacity: {cpu: 4, pods: 110, example.com/gpu: 1}
  allocatable: {cpu: 3}
  phase: Running
  conditions: [{type: Ready, status: "True", lastHeartbeatTime: "1999-01-01T00:00:00Z", lastTransitionTime: "1999-01-01T00:00:00Z", reason: Fine, message: fine}]
  addresses: [{type: InternalIP, address: 10.0.0.1}]
  daemonEndpoints: {kubeletEndpoint: {Port: 10250}}
  nodeInfo:
    {machineID: a, systemUUID: b, bootID: c, kernelVersion: d, osImage: e, containerRuntimeVersion: f, kubeletVersion: g, kubeProxyVersion: h,
     operatingSystem: linux, architecture: arm64, swap: {capacity: 1024}}
  images: [{names: [app], sizeBytes: 100}]
  volumesInUse: [disk]
  volumesAttached: [{name: disk, devicePath: /dev/disk}]
  runtimeHandlers: [{name: runc, features: {recursiveReadOnlyMounts: true, userNamespaces: true}}]
  features: {supplementalGroupsPolicy: true}
  declaredFeatures: [Alpha, Beta/part]
---
metadata:
  annotations:
    scheduler.alpha.kubernetes.io/taints: '[{"key": "a", "effect": "NoSchedule"}]'
    scheduler.alpha.kubernetes.io/preferAvoidPods: '{"preferAvoidPods": [{"podSignature": {"podController": {"controller": true}}}]}'
---
# stored: only old versions accept configurations.
spec:
  configSource: {configMap: {namespace: demo, name: kubelet, kubeletConfigKey: config}}
status:
  config:
    assigned: {configMap: {namespace: demo, name: kubelet, uid: "1", resourceVersion: "1", kubeletConfigKey: config}}
    active: {configMap: {namespace: demo, name: kubelet, uid: "1", resourceVersion: "1", kubeletConfigKey: config}}
    lastKnownGood: {configMap: {namespace: demo, name: kubelet, uid: "1", resourceVersion: "1", kubeletConfigKey: config}}
    error: none
---
# as is
metadata:
  annotations:
    scheduler.alpha.kubernetes.io/taints: '[{"key": "a b"}]'
    scheduler.alpha.kubernetes.io/preferAvoidPods: '{"preferAvoidPods": [{}, {"podSignature": {"podController": {"controller": false}}}]}'
---
spec: {podPreemptionPolicy: {disableResizePreemption: [example.com/a]}}
status: {nodeInfo: {runningInUserNamespace: true}}
