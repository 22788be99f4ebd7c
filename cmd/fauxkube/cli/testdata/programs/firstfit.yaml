apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: podgroups.scheduling.x-k8s.io}
spec:
  group: scheduling.x-k8s.io
  scope: Namespaced
  names: {kind: PodGroup, plural: podgroups}
  versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: firstfit}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, namespace: default, name: default}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: firstfit}
spec:
  selector: {matchLabels: {app: firstfit}}
  template:
    metadata: {labels: {app: firstfit}}
    spec:
      containers: [{name: main, image: "example.com/firstfit:v1", resources: {requests: {cpu: 2}}}]
