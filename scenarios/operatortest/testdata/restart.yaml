apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: restart
  annotations: {description: "the operator is killed, and finds Wikis that were created and deleted before it leads again"}
spec:
  controllers: [wiki-operator]
  assumeAddOns: true
  steps:
  - kubectl:
    - apply -R -f ../wiki/config
    - rollout status deployment/wiki-operator -n wiki-system
  - retry: true
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: List
      items:
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: a}, spec: {host: a.example.com}}
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: b}, spec: {host: b.example.com}}
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: c}, spec: {host: c.example.com}}
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: d}, spec: {host: d.example.com}}
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: e}, spec: {host: e.example.com}}
  - {name: ready, wait: "size(list('Wiki', 'default').filter(w, w.status.ready)) == 5", within: 2m}
  - {name: kill, chaos: {kind: PodChaos, spec: {action: pod-kill, mode: all, selector: {namespaces: [wiki-system]}}}}
  - kubectl: delete wiki a b
  - name: more
    retry: true
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: List
      items:
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: f}, spec: {host: f.example.com}}
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: g}, spec: {host: g.example.com}}
      - {apiVersion: example.com/v1, kind: Wiki, metadata: {name: h}, spec: {host: h.example.com}}
  expect:
  - name: each Wiki is ready and has a route
    eventually: size(list('Wiki', 'default').filter(w, w.status.ready)) == 6 && size(list('ConfigMap', 'gateway', 'example.com/wiki')) == 6
    after: more
    within: 2m
