# A hunt found this bug, which Kubernetes v1.36 has. The EndpointSlice controller refuses to work until its cache shows its own last write. Each
# refusal counts as a failure, and each change of a pod causes another attempt. A burst of changes therefore raises the back-off to its
# maximum of 1000 s within moments; after 15 retries, the Service is dropped from the queue. When the cache catches up, nothing queues the
# Service again, because the controller ignores its own writes.
#
# Here, the watch of EndpointSlices stalls for 20 seconds while a Deployment is scaled down. The Service then lists pods that no longer exist
# for many minutes, until somebody changes it.
#
# Lesson: alert on endpoint_slice_controller_syncs{result="stale"}. Any change of the Service repairs it.
# Proof with upstream's own controller: TestUpstreamKeepsStaleEndpoints in cluster/oracle/controllers.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: stale-endpoints
  annotations:
    description: a bug of Kubernetes v1.36 keeps deleted pods in a Service for many minutes after a watch was 20 seconds late
spec:
  cluster: {images: {"registry.example/web:1": {termination: 200ms}}}
  steps:
  - {name: up, kubectl: [create deployment web --image=registry.example/web:1 --replicas=8, expose deployment web --port=80]}
  - {name: ready, kubectl: rollout status deployment/web}
  - name: late
    after: ready+30s
    chaos: {kind: WatchChaos, spec: {action: freeze, component: controller-manager, mode: all, resources: [endpointslices], duration: 20s}}
  - {name: seven, kubectl: scale deployment/web --replicas=7}
  - {name: six, after: seven+100ms, kubectl: scale deployment/web --replicas=6}
  - {name: five, after: six+100ms, kubectl: scale deployment/web --replicas=5}
  - {name: repair, after: five+5m, kubectl: annotate service web repaired=yes}
  expect:
  - name: five pods are left, and the Service still lists seven as ready
    eventually: >-
      list('Pod', 'default', 'app=web').size() == 5 &&
      list('EndpointSlice', 'default', 'kubernetes.io/service-name=web').exists(s, s.endpoints.filter(e, e.conditions.ready).size() == 7)
    after: five
    within: 15s
    stable: 4m
  - name: a change of the Service repairs it
    eventually: list('EndpointSlice', 'default', 'kubernetes.io/service-name=web').exists(s, s.endpoints.size() == 5)
    after: repair
    within: 5s
