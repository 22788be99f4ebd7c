package runtests_test

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// Objects keep their last status when nobody updates it any more. A run whose control plane has stopped for good must not hold because of it.
func TestAStoppedControlPlaneProvesNothing(t *testing.T) {
	kill := func(component, action string) string {
		return "  - {name: away, chaos: {kind: ControlPlaneChaos, spec: {action: " + action + ", component: " + component + ", mode: all}}}\n"
	}
	for _, c := range []struct{ name, accept, fault, finding string }{
		{"controller managers", "", kill("controller-manager", "kill") + "  - {name: loss, kubectl: delete pod -l app=web}\n", "kube-controller-manager: 0 of 3 processes were running"},
		{"schedulers", "", kill("scheduler", "kill"), "kube-scheduler: 0 of 3 processes were running"},
		{"API servers", "", kill("apiserver", "pause"), "kube-apiserver: 0 of 2 processes were running"},
		{"the store", "", "  - {name: away, chaos: {kind: EtcdChaos, spec: {action: kill, mode: all}}}\n", "etcd: 0 of 3 processes were running"},
		{"a partition", "", "  - {name: away, chaos: {kind: NetworkChaos, spec: {action: partition, mode: all, selector: {nodes: [cp-0, cp-1, cp-2]}, target: {mode: all, selector: {nodes: [cp-0, cp-1, cp-2]}}}}}\n",
			"none of its processes had been the leader for "},
		{"accepted", "acceptUnready: [pod/kube-system/kube-scheduler-*]", kill("scheduler", "kill"), ""},
		{"some accepted", "acceptUnready: [pod/kube-system/kube-scheduler-cp-0]", kill("scheduler", "kill"), "kube-scheduler: 0 of 3 processes were running"},
		{"restarted", "", kill("controller-manager", "restart"), ""},
	} {
		r := run(t, "  cluster: {nodePools: [{name: n, count: 2}]}\n  "+c.accept+`
  steps:
  - {name: up, kubectl: create deployment web --image=web:1 --replicas=2}
  - {name: ready, wait: "get('Deployment', 'default/web').status.availableReplicas == 2"}
`+c.fault+`  expect: [{name: two, always: "get('Deployment', 'default/web').status.availableReplicas == 2",
    from: ready, until: away+1s}]
`, scenarios.Options{Seed: 1})
		if r.Held() != (c.finding == "") || c.finding != "" && !foundIn(messages(r), c.finding) {
			t.Errorf("%s: found %q, want %q", c.name, messages(r), c.finding)
		}
	}
}
