# yaml-language-server: $schema=scenario.schema.json
# To add steps, faults and expectations, see: fauxkube help scenarios, fauxkube help faults, fauxkube help expectations
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: app}
spec:
  seeds: 1-8
  cluster:
    nodePools: [{name: node, count: 2, zones: [a, b, c]}]
  assumeAddOns: true
  steps:
  - name: apply
    kubectl: apply -f app.yaml
  - name: ready
    kubectl: rollout status deployment/web -n default
  - name: restart
    after: ready+1m
    kubectl:
    - rollout restart deployment/web -n default
    - rollout status deployment/web -n default
  expect:
  - name: Deployment default/web is ready
    eventually: ready(get('Deployment', 'default/web'))
    after: apply
    stable: 30s
  - name: Deployment default/web stays available
    always: get('Deployment', 'default/web').status.availableReplicas >= 1
    from: ready
    outsideFaults: {recovery: 6m}
  hunt:
    ignore: [stale-endpoints, leaked-replicaset, stale-claim, daemonset-flood, lost-sandbox]
