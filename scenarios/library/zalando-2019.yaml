# Zalando, June 2019. Builds run in pods that get credentials by their IP address. After an unlucky change of the cluster's size, a single
# node ran all of them. Its kubelet was allowed 5 requests a second to the API server, the default at that time, and fell minutes behind with
# reporting the addresses of its pods. The builds timed out.
#
# Here, the same builds run on two nodes, a new pod every second. One kubelet has the old limits. The other has those that are the default
# since Kubernetes 1.27, and reports every pod within seconds.
#
# Lesson: a kubelet's kubeAPIQPS and kubeAPIBurst must suit the rate at which pods come and go, and that of one node when others are missing.
# Source: "Build Errors of Continuous Delivery Platform", Zalando.
apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata:
  name: zalando-2019
  labels: {suite: outages}
  annotations:
    description: a kubelet with a low client rate reports the addresses of its pods minutes too late
spec:
  cluster:
    nodePools:
    - {name: slow, count: 1, capacity: {cpu: "32", memory: 64Gi, pods: "250"}, kubeletConfiguration: {kubeAPIQPS: 5, kubeAPIBurst: 10}}
    - {name: fast, count: 1, capacity: {cpu: "32", memory: 64Gi, pods: "250"}}
    images:
      "ci/build:1": {startup: 500ms}
  steps:
  - name: slow
    workload:
      duration: 80s
      arrival: {regular: {every: 300ms}}
      lifetime: {uniform: {min: 10s, max: 20s}}
      manifest: |
        apiVersion: v1
        kind: Pod
        metadata: {name: slow}
        spec: {nodeSelector: {pool: slow}, containers: [{name: main, image: "ci/build:1"}]}
  - name: fast
    at: 0s
    workload:
      duration: 80s
      arrival: {regular: {every: 300ms}}
      lifetime: {uniform: {min: 10s, max: 20s}}
      manifest: |
        apiVersion: v1
        kind: Pod
        metadata: {name: fast}
        spec: {nodeSelector: {pool: fast}, containers: [{name: main, image: "ci/build:1"}]}
  - name: build
    at: 75s
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Pod
      metadata: {name: build-on-slow}
      spec: {nodeSelector: {pool: slow}, containers: [{name: main, image: "ci/build:1"}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: build-on-fast}
      spec: {nodeSelector: {pool: fast}, containers: [{name: main, image: "ci/build:1"}]}
  - {name: timeout, after: build+1m, wait: "true"}
  - {name: end, after: timeout+3m, wait: "true"}
  expect:
  - name: with 5 requests a second, a build has no address after a minute
    never: has(get('Pod', 'default/build-on-slow').status.podIP)
    from: build
    until: timeout
    outsideFaults: {stopAtFirst: true}
  - name: with 50, it has one at once
    eventually: has(get('Pod', 'default/build-on-fast').status.podIP)
    after: build
    within: 5s
    outsideFaults: {stopAtFirst: true}
