apiVersion: v1
kind: Node
metadata: {name: a, labels: {alibabacloud.com/gpu-card-model: T4}}
status: {capacity: {cpu: "4", memory: 16Gi, pods: "110", nvidia.com/gpu: "2"}, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Node
metadata: {name: b, labels: {alibabacloud.com/gpu-card-model: T4}}
spec: {taints: [{key: spare, value: "yes", effect: PreferNoSchedule}]}
status: {capacity: {cpu: "8", memory: 32Gi, pods: "110", nvidia.com/gpu: "2"}, conditions: [{type: Ready, status: "True"}]}
