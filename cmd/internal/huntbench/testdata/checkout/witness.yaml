steps:
- {at: 60s, kubectl: rollout restart deployment/checkout}
- {at: 65s, kubectl: drain node-0 --ignore-daemonsets}
