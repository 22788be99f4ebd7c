apiVersion: v1
kind: Node
metadata: {name: a, labels: {topology.kubernetes.io/zone: a}}
status: {capacity: {cpu: "4", memory: 16Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Node
metadata: {name: b, labels: {topology.kubernetes.io/zone: b}}
status: {capacity: {cpu: "4", memory: 16Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Node
metadata: {name: c, labels: {topology.kubernetes.io/zone: c}}
status: {capacity: {cpu: "4", memory: 16Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: db-1
  namespace: default
  labels: {cluster: db, role: primary}
  ownerReferences: [{apiVersion: example.com/v1, kind: Database, name: db, uid: db, controller: true}]
spec: {nodeName: a, containers: [{name: main, image: "db:1"}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: db-2
  namespace: default
  labels: {cluster: db, role: replica}
  ownerReferences: [{apiVersion: example.com/v1, kind: Database, name: db, uid: db, controller: true}]
spec: {nodeName: b, containers: [{name: main, image: "db:1"}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: primary, namespace: default}
spec: {minAvailable: 1, selector: {matchLabels: {role: primary}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: agent-c
  namespace: default
  labels: {app: agent}
  ownerReferences: [{apiVersion: example.com/v1, kind: Agent, name: agent, uid: agent, controller: true}]
spec: {nodeName: c, containers: [{name: main, image: "agent:1"}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: agent, namespace: default}
spec: {minAvailable: 1, selector: {matchLabels: {app: agent}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: export
  namespace: batch-1
  labels: {app: export}
  ownerReferences: [{apiVersion: example.com/v1, kind: Export, name: export, uid: export, controller: true}]
spec: {nodeName: c, containers: [{name: main, image: "export:1"}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
