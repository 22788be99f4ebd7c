# The actions with which TestWeb failed.
# This scenario lacks the checks in Go, so it can hold although the test fails.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: property}
spec:
  seeds: 1
  bugs: [deployment/collides-with-itself]
  steps:
  - name: start
    wait: "true"
    goTest: action
  - name: kubectl
    kubectl: create deployment web --image=web:1
    retry: true
    goTest: action
  - name: watchchaos-1
    chaos:
      apiVersion: fauxkube.dev/v1alpha1
      kind: WatchChaos
      spec:
        action: freeze
        mode: all
        duration: 1s
        component: controller-manager
        resources: [replicasets]
    mayFail: true
    disturbance: true
    goTest: action
