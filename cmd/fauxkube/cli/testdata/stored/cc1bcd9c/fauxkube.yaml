apiVersion: fauxkube.dev/v1alpha1
kind: Project
targets:
- name: manifests
  files: [project/app.yaml]
  recursive: true
  kustomize: [patches]
  stubs: [project/stubs.yaml]
  namespace: shop
  createNamespaces: true
  retry: true
  sources: {charts: chart}
  skipSources: [remote]
  nodes: 2
  kubernetes: "1.36"
  externalControlPlane: true
  csiDrivers: [disk.example.com]
  strict: true
  levels: {drill-lost-requests: warn, single-zone: "off"}
  accept:
  - {inactive: ServiceMonitor, reason: only for metrics}
  - {unready: deployment/shop/legacy, reason: not in use}
  - {workload: deployment/web, trial: Change, harm: down, reason: planned}
  - {deleted: persistentvolumeclaim/shop/data, reason: copied}
  - {recreated: deployment/shop/web, reason: new selector}
- name: chart
  chart: chart
  values: [chart/values.yaml]
  release: web
  cluster: cluster.json
  prune: all
  allowEmpty: true
  operators: operators.yaml
discover: {except: [old, remote]}
suites: [scenario.yaml]
levels: {drill-lost-requests: fail}
accept:
- {workload: deployment/web, trial: Drain, harm: interrupted, lowest: 1, reason: drains are rare}
