apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: wiki
  annotations: {description: "a Wiki is created, deleted, and created again with another host name"}
spec:
  controllers: [wiki-operator]
  assumeAddOns: true                # cert-manager writes the webhook's certificate
  cluster:
    images: {"registry.example.com/wiki-backup:1": {runFor: 1s}}
  steps:
  - name: install
    kubectl:
    - apply -R -f config
    - rollout status deployment/wiki-operator -n wiki-system
  - name: create
    retry: true                     # while the webhook cannot be reached
    kubectl: apply -f -
    manifest: |
      {apiVersion: example.com/v1, kind: Wiki, metadata: {name: docs}, spec: {host: docs.example.com}}
  - {name: delete, after: create+30s, kubectl: delete wiki docs}
  - name: rename
    after: delete+5s
    retry: true
    kubectl: apply -f -
    manifest: |
      {apiVersion: example.com/v1, kind: Wiki, metadata: {name: docs}, spec: {host: manual.example.com}}
  expect:
  - name: the wiki is ready
    eventually: get('Wiki', 'default/docs').status.ready
    after: rename
    within: 1m
