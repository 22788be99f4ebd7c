# Written by fauxkube drill; checksum d72a8a9d4510
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- path: fix-deployment-default-web-strategy.yaml
  target:
    group: apps
    kind: Deployment
    name: web
    namespace: default
resources: []
