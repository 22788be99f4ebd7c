# The descheduler's service account and its permissions.
apiVersion: v1
kind: ServiceAccount
metadata: {name: descheduler, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: descheduler}
rules:
- apiGroups: ["", policy, scheduling.k8s.io]
  resources: [namespaces, nodes, persistentvolumeclaims, pods, poddisruptionbudgets, priorityclasses]
  verbs: [get, list, watch]
- {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
- {apiGroups: [events.k8s.io], resources: [events], verbs: [create, patch, update]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: descheduler}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: descheduler}
subjects: [{kind: ServiceAccount, name: descheduler, namespace: kube-system}]
