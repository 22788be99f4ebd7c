package runtests_test

import (
	"fmt"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// Each scenario holds from some version of Kubernetes on, because of a change that has no feature gate.
func TestChangesWithoutAGate(t *testing.T) {
	for _, c := range []struct {
		name  string
		minor int
		spec  string
	}{
		{"a pod in PreBind is preempted without its deletion", 36, `
  cluster: {nodePools: [{name: node, count: 1}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}
      ---
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: victim}, spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
        containers: [{name: main, image: web, resources: {requests: {cpu: "3"}}}]}}
  - wait: has(get('PersistentVolumeClaim', 'default/data').metadata.annotations)
  - kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: urgent}, spec: {priorityClassName: high, restartPolicy: Never,
        containers: [{name: main, image: busybox, command: [sleep, "10"], resources: {requests: {cpu: "3"}}}]}}
  expect:
  - finally: events().exists(e, e.reason == 'Preempted') && list('Pod', 'default').size() == 2
`},
		{"a new or changed autoscaler acts at once", 37, `
  steps:
  - kubectl: [create deployment web --image=web, set resources deployment web --requests=cpu=100m]
  - {name: create, at: 30s, kubectl: autoscale deployment web --min=2 --max=5}
  - {name: change, after: create+2s, kubectl: "patch hpa web -p '{\"spec\": {\"minReplicas\": 3}}'"}
  expect:
  - {eventually: "get('Deployment', 'default/web').spec.replicas == 2", after: create, within: 1s}
  - {eventually: "get('Deployment', 'default/web').spec.replicas == 3", after: change, within: 1s}
`},
		{"a StatefulSet with OnDelete completes its roll-out", 37, `
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {updateStrategy: {type: OnDelete},
        selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "db:1"}]}}}}
  - {at: 30s, kubectl: set image statefulset/db db=db:2}
  - {at: 40s, kubectl: delete pod db-0}
  expect:
  - finally: get('StatefulSet', 'default/db').status.currentRevision == get('StatefulSet', 'default/db').status.updateRevision
`},
		{"preemption spares a pod whose budget has an empty selector", 38, `
  cluster: {nodePools: [{name: node, count: 2}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Namespace, metadata: {name: other}}
      ---
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: medium}, value: 100}
      ---
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: all}, spec: {minAvailable: 1, selector: {}}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: guarded},
        spec: {containers: [{name: main, image: web, resources: {requests: {cpu: "3"}}}]}}
  - {at: 10s, kubectl: apply -f -, manifest: "{apiVersion: v1, kind: Pod, metadata: {name: free, namespace: other},
      spec: {priorityClassName: medium, containers: [{name: main, image: web, resources: {requests: {cpu: '3'}}}]}}"}
  - {at: 30s, kubectl: apply -f -, manifest: "{apiVersion: v1, kind: Pod, metadata: {name: urgent, namespace: other},
      spec: {priorityClassName: high, containers: [{name: main, image: web, resources: {requests: {cpu: '3'}}}]}}"}
  expect:
  - finally: list('Pod', 'default').size() == 1 && list('Pod', 'other').map(p, p.metadata.name) == ['urgent']
`},
		{"a StatefulSet leaves a pod whose ordinal has a leading zero", 38, `
  steps:
  - kubectl: run db-01 --image=db --labels=app=db
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {
        selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}}}
  expect:
  - finally: list('Pod', 'default').size() == 2
`},
		{"a LimitRange checks only what a resize changes", 38, `
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: p},
        spec: {containers: [{name: c, image: web, resources: {requests: {cpu: "1", memory: 2Gi}, limits: {memory: 2Gi}}}]}}
      ---
      {apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, max: {memory: 1Gi}}]}}
  - at: 30s
    mayFail: true
    kubectl:
    - patch pod p --subresource=resize -p '{"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"2"}}}]}}'
    - patch pod p --subresource=resize -p '{"spec":{"containers":[{"name":"c","resources":{"limits":{"memory":"3Gi"}}}]}}'
  expect:
  - finally: get('Pod', 'default/p').spec.containers.all(c, c.resources.requests.cpu == 2.0 && c.resources.limits.memory < 3e9)
`},
	} {
		for _, minor := range []int{c.minor - 1, c.minor} {
			r := run(t, fmt.Sprintf("\n  kubernetes: \"1.%d\"", minor)+c.spec, scenarios.Options{Seed: 1, NoExperiments: true})
			if r.Held() != (minor == c.minor) || r.Timeline[len(r.Timeline)-1].Ended == nil {
				t.Errorf("%s: v1.%d is %s: %v", c.name, minor, r.Verdict(), r.Findings())
			}
		}
	}
}

// Before v1.38, the kubelet overlooks the container's request. That is no violation of a guarantee.
func TestEvictionCountsAContainersStorageBesideThePodsOwnRequestsFromV138(t *testing.T) {
	for minor, victim := range map[int]string{37: "within", 38: "over"} {
		r := run(t, fmt.Sprintf(`
  kubernetes: "1.%d"
  acceptUnready: [pod/default/*]
  cluster:
    nodePools: [{name: node, count: 1, capacity: {cpu: "4", memory: 16Gi, ephemeral-storage: 100Gi}}]
    images: {big: {usage: {writableLayer: {0s: 1Mi, 2m: 60Gi}}}, small: {usage: {writableLayer: {0s: 1Mi, 2m: 33Gi}}}}
  steps:
  - kubectl: [apply -f -, run over --image=small]
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: within}, spec: {resources: {requests: {cpu: 100m}},
        containers: [{name: c, image: big, resources: {requests: {ephemeral-storage: 70Gi}}}]}}
  - {wait: "list('Pod', 'default').filter(p, p.status.phase != 'Running').map(p, p.metadata.name) == ['%s']", at: 1m, within: 10m}
`, minor, victim), scenarios.Options{Seed: 1, NoExperiments: true})
		if !r.Held() {
			t.Errorf("v1.%d: %v", minor, r.Findings())
		}
	}
}
