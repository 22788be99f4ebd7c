name: density
tuningSets:
- {name: steady, qpsLoad: {qps: 10}}
steps:
- measurements:
  - {Identifier: startup, Method: PodStartupLatency, Params: {action: start, labelSelector: app=web, threshold: 100ms}}
- name: create pods
  phases:
  - namespaceRange: {min: 1, max: 1}
    replicasPerNamespace: 30
    tuningSet: steady
    objectBundle: [{basename: web, objectTemplatePath: pod.yaml}]
- measurements:
  - {Identifier: wait, Method: WaitForRunningPods, Params: {desiredPodCount: 30, labelSelector: app=web}}
- measurements:
  - {Identifier: startup, Method: PodStartupLatency, Params: {action: gather}}
