steps:
- at: 120s
  chaos:
    apiVersion: fauxkube.dev/v1alpha1
    kind: NodeChaos
    spec: {action: crash, selector: {labelSelectors: {app: policy}}, duration: 30s}
- {at: 125s, kubectl: rollout restart deployment/web}
