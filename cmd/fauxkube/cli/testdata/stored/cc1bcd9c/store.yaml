apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: store}
spec:
  store: {duration: 5s}
