spec:
  devices:
    requests:
    - name: one
      exactly: {deviceClassName: gpu, allocationMode: ExactCount, count: 2, derivedAttributes: [{name: example.com/rack, expression: "1"}], adminAccess: false, capacity: {requests: {memory: 1Gi}},
        tolerations: [{key: broken, operator: Equal, value: "yes", effect: NoExecute, tolerationSeconds: 5}]}
    - name: any
      firstAvailable:
      - {name: large, deviceClassName: gpu, allocationMode: All, capacity: {requests: {memory: 1Gi}}, tolerations: [{operator: Exists}]}
      - {name: small, deviceClassName: gpu, count: 1, derivedAttributes: [{name: example.com/rack, expression: "1"}]}
    constraints: [{requests: [one, any/large], matchAttribute: example.com/rack}, {distinctAttribute: example.com/port}]
    config: [{requests: [any], opaque: {driver: gpu.example.com, parameters: {mode: fast}}}]
status:
  allocation:
    allocationTimestamp: "2001-01-01T00:00:00Z"
    nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}], matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}
    devices:
      results:
      - {request: one, driver: gpu.example.com, pool: rack/n1, device: gpu-0, adminAccess: false, shareID: 00000000-0000-4000-8000-00000000000a, consumedCapacity: {memory: 1Gi},
         tolerations: [{key: broken, operator: Exists}], skipNodeOperations: ["*"], bindingConditions: [Ready], bindingFailureConditions: [Broken]}
      config: [{source: FromClaim, requests: [any/small], opaque: {driver: gpu.example.com, parameters: {mode: fast}}}]
  reservedFor: [{apiGroup: example.com, resource: pods, name: one, uid: "1"}]
  devices:
  - {driver: gpu.example.com, pool: rack/n1, device: gpu-0, shareID: 00000000-0000-4000-8000-00000000000a, data: {a: b}, conditions: [{type: Some, status: "True", reason: Why, message: text, lastTransitionTime: "2001-01-01T00:00:00Z", observedGeneration: 1}],
     networkData: {interfaceName: eth1, ips: [10.1.0.5/24], hardwareAddress: "02:00:00:00:00:01"}}
---
spec: {devices: {requests: [{name: one, exactly: {deviceClassName: gpu, selectors: [{cel: {expression: "device.driver == 'a'"}}]}}, {name: any, firstAvailable: [{name: a, deviceClassName: gpu, selectors: [{cel: {expression: "device.driver == 'a'"}}]}]}]}}
