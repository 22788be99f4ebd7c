spec:
  driver: gpu.example.com
  pool: {name: rack/n1, generation: 1, resourceSliceCount: 2}
  nodeName: n1
  devices:
  - name: gpu-0
    attributes: {index: {int: 1}, example.com/fast: {bool: true}, model: {string: big}, firmware: {version: 1.2.3-rc.1}}
    capacity: {memory: {value: 8Gi}}
    consumesCounters: [{counterSet: card, counters: {memory: {value: 1Gi}}}]
    taints: [{key: broken, value: "yes", effect: NoSchedule, timeAdded: "2001-01-01T00:00:00Z"}]
    bindsToNode: true
    bindingConditions: [Ready]
    bindingFailureConditions: [Broken]
    nodeAllocatableResources: {memory: {mapping: {capacityKey: memory, capacityMultiplier: 2}}, cpu: {mapping: {deviceMultiplier: 1}, overhead: {perPod: 1, perContainer: 1}}}
---
spec:
  driver: Nic.example.com
  pool: {name: all, resourceSliceCount: 1}
  perDeviceNodeSelection: true
  devices:
  - name: shared
    allNodes: true
    allowMultipleAllocations: true
    capacity:
      lanes: {value: 8, requestPolicy: {default: 2, validValues: [1, 2, 4]}}
      speed: {value: 100, requestPolicy: {default: 10, validRange: {min: 4, max: 40, step: 2}}}
  - {name: local, nodeName: n1}
  - {name: zonal, nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: Exists}]}]}}
---
spec:
  driver: gpu.example.com
  pool: {name: cards, resourceSliceCount: 1}
  nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}], matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}
  sharedCounters: [{name: card, counters: {memory: {value: 8Gi}}}]
---
spec: {driver: gpu.example.com, pool: {name: empty, resourceSliceCount: 1}, allNodes: true}
---
# as is
spec: {driver: gpu.example.com, pool: {name: lists, resourceSliceCount: 1}, allNodes: true, devices: [{name: a, attributes: {all: {ints: [1], bools: [true], strings: [a], versions: [1.0.0]}}}]}
---
# Fields whose feature gates are off.
spec:
  driver: gpu.example.com
  pool: {name: gated, resourceSliceCount: 1}
  allNodes: true
  partitionTypeAttribute: example.com/kind
  skipNodeOperations: ["*"]
  devices: [{name: a, consumesCounters: [{counterSet: card, counters: {memory: {value: 1}}, compatibilityGroups: [a]}]}]
