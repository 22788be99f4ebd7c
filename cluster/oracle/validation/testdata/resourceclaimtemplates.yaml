spec:
 metadata: {labels: {a: b}, annotations: {c: d}}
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
---
spec: {spec: {devices: {requests: [{name: one, exactly: {deviceClassName: gpu, selectors: [{cel: {expression: "device.driver == 'a'"}}]}}, {name: any, firstAvailable: [{name: a, deviceClassName: gpu, selectors: [{cel: {expression: "device.driver == 'a'"}}]}]}]}}}
