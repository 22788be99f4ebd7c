# A manager with leader election and one controller has nothing to do for a day.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: idle-manager}
spec:
  timeout: 25h
  steps:
  - kubectl: create -f -
    manifest: |
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: manager}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
      subjects: [{kind: ServiceAccount, name: default, namespace: default}]
  - kubectl: create deployment manager --image=idle-manager
  - {at: 24h, wait: "true"}
