steps:
- {at: 120s, kubectl: rollout restart deployment/web}
- at: 125s
  chaos:
    apiVersion: fauxkube.dev/v1alpha1
    kind: NodeChaos
    spec: {action: crash, selector: {nodes: [node-2]}, duration: 30s}
