spec:
  driver: gpu.example.com
  pool: {name: gated, resourceSliceCount: 1}
  allNodes: true
  skipNodeOperations: [NodePrepareResources, NodeUnprepareResources]
  devices:
  - name: a
    capacity: {memory: {value: 1Gi}}
    nodeAllocatableResources: {memory: {mapping: {capacityKey: memory, capacityMultiplier: 2}}, cpu: {mapping: {deviceMultiplier: 1}, overhead: {perPod: 1, perContainer: 1}}}
