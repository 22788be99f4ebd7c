package runtests_test

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/commits"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/diagnosis"
	"github.com/fauxkube/fauxkube/sim"
)

// placedPod is a cluster of two nodes that never runs: only its machines matter.
func placedPod(t *testing.T) (*sim.Simulation, *cluster.Cluster) {
	t.Helper()
	s := sim.New(sim.Config{NoWatchdog: true})
	t.Cleanup(s.Close)
	c, err := cluster.New(s, cluster.Topology{ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1}, NodePools: []cluster.NodePool{{Name: "n", Count: 2}}})
	if err != nil {
		t.Fatal(err)
	}
	return s, c
}

// What is desired of each kind of object, on a machine that is up and on one that is down.
func TestDesired(t *testing.T) {
	s, c := placedPod(t)
	tracker := desired.NewTracker(s, c, nil)
	c.Node("n-1").Crash()
	deployment := func(fill func(*appsv1.Deployment)) api.Object {
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Generation: 2}, Spec: appsv1.DeploymentSpec{Replicas: new(int32(3))},
			Status: appsv1.DeploymentStatus{ObservedGeneration: 2, Replicas: 3, UpdatedReplicas: 3, AvailableReplicas: 3}}
		fill(d)
		return d
	}
	node := func(name string, status corev1.ConditionStatus) api.Object {
		return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status}}}}
	}
	on := func(node string, more ...func(*corev1.Pod)) api.Object {
		return commits.Pod("p", func(p *corev1.Pod) {
			p.Spec.NodeName = node
			for _, fill := range more {
				fill(p)
			}
		})
	}
	deleted := func(p *corev1.Pod) { p.DeletionTimestamp = &metav1.Time{} }
	ended := func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded }
	resizing := func(p *corev1.Pod) {
		p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{Type: corev1.PodResizePending, Status: corev1.ConditionTrue})
	}
	// Of three replicas that are ready, some are updated.
	set := func(updated int32, strategy appsv1.StatefulSetUpdateStrategy) api.Object {
		return &appsv1.StatefulSet{Spec: appsv1.StatefulSetSpec{Replicas: new(int32(3)), UpdateStrategy: strategy},
			Status: appsv1.StatefulSetStatus{Replicas: 3, ReadyReplicas: 3, UpdatedReplicas: updated}}
	}
	partition := appsv1.StatefulSetUpdateStrategy{RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: new(int32(1))}}
	daemons := func(strategy appsv1.DaemonSetUpdateStrategyType) api.Object {
		return &appsv1.DaemonSet{Spec: appsv1.DaemonSetSpec{UpdateStrategy: appsv1.DaemonSetUpdateStrategy{Type: strategy}},
			Status: appsv1.DaemonSetStatus{DesiredNumberScheduled: 2, NumberAvailable: 2, UpdatedNumberScheduled: 1}}
	}
	static := func(p *corev1.Pod) {
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "Node", Controller: new(true)}}
	}
	cases := []struct {
		name   string
		object api.Object
		want   bool
	}{
		{"all replicas", deployment(func(*appsv1.Deployment) {}), true},
		{"not observed", deployment(func(d *appsv1.Deployment) { d.Generation = 3 }), false},
		{"one missing", deployment(func(d *appsv1.Deployment) { d.Status.AvailableReplicas = 2 }), false},
		{"one extra", deployment(func(d *appsv1.Deployment) { d.Status.Replicas = 4 }), false},
		{"one outdated", deployment(func(d *appsv1.Deployment) { d.Status.UpdatedReplicas = 2 }), false},
		{"outdated, but paused", deployment(func(d *appsv1.Deployment) { d.Status.UpdatedReplicas, d.Spec.Paused = 2, true }), true},
		{"StatefulSet, one outdated", set(2, appsv1.StatefulSetUpdateStrategy{}), false},
		{"StatefulSet, one outdated outside of the partition", set(2, partition), true},
		{"StatefulSet, one more outdated than the partition allows", set(1, partition), false},
		{"StatefulSet, outdated until they are deleted", set(0, appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}), true},
		{"DaemonSet, one outdated", daemons(appsv1.RollingUpdateDaemonSetStrategyType), false},
		{"DaemonSet, one outdated until it is deleted", daemons(appsv1.OnDeleteDaemonSetStrategyType), true},
		{"node ready", node("n-0", corev1.ConditionTrue), true},
		{"node not ready", node("n-0", corev1.ConditionUnknown), false},
		{"dead node called ready", node("n-1", corev1.ConditionTrue), false},
		{"dead node known as dead", node("n-1", corev1.ConditionUnknown), true},
		{"control plane's node", node("cp-0", corev1.ConditionTrue), true},
		{"pod without a node", on(""), false},
		{"pod ready", on("n-0", commits.Ready), true},
		{"pod not ready", on("n-0"), false},
		{"pod ready, without the resources that it asks for", on("n-0", commits.Ready, resizing), false},
		{"pod on its way out", on("n-0", commits.Ready, deleted), false},
		{"pod ended", on("n-0", ended), true},
		{"pod ended, and on its way out", on("n-0", ended, deleted), false},
		{"pod on a dead node", on("n-1", commits.Ready), false},
		{"pod stuck on a dead node", on("n-1", deleted), true},
		{"static pod on a dead node", on("n-1", static), true},
		{"another kind", &corev1.ConfigMap{}, true},
	}
	for _, c := range cases {
		if got := tracker.Desired(c.object); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

// The instant since which everything holds moves each time that something did not.
func TestSettlingSince(t *testing.T) {
	s, c := placedPod(t)
	changes := 0
	tracker := desired.NewTracker(s, c, func() { changes++ })
	step := func(at time.Duration, old, o api.Object, want time.Duration, settled bool) {
		t.Helper()
		if err := s.Run(sim.Time(at)); err != nil {
			t.Fatal(err)
		}
		tracker.Commit(commits.Change(at, old, o))
		if since, ok := tracker.Since(); ok != settled || ok && since != sim.Time(want) {
			t.Errorf("at %v: settled %v since %v", at, ok, since)
		}
	}
	s.Run(0)
	a, b := commits.Pod("a", nil), commits.Pod("b", nil)
	changes = 0
	step(1, nil, a, 0, false)
	step(2, nil, b, 0, false)
	step(3, a, commits.Pod("a", func(p *corev1.Pod) { p.Spec.NodeName = "n-0"; commits.Ready(p) }), 0, false)
	step(4, b, nil, 4, true)
	step(5, nil, commits.Pod("c", func(p *corev1.Pod) { p.Spec.NodeName = "n-0"; commits.Ready(p) }), 4, true)
	step(6, nil, b, 0, false)
	step(7, b, nil, 7, true)
	if changes != 4 {
		t.Errorf("told of %d changes", changes)
	}
}

// Power that comes or goes is noticed without a commit.
func TestSettlingFollowsPower(t *testing.T) {
	s, c := placedPod(t)
	tracker := desired.NewTracker(s, c, nil)
	if err := s.Run(sim.Time(30 * time.Second)); err != nil {
		t.Fatal(err)
	}
	for _, o := range c.Store().List(api.Nodes, "", nil) {
		tracker.Commit(commits.Change(30*time.Second, nil, o))
	}
	tracker.Refresh()
	if _, ok := tracker.Since(); !ok {
		t.Fatalf("not settled after the boot: %v", diagnosis.Diagnose(tracker, judges.NewTolerated(c.Store(), nil), false))
	}
	for _, act := range []struct {
		name    string
		fn      func()
		settled bool
	}{
		{"crash", c.Node("n-0").Crash, false}, {"boot", c.Node("n-0").Boot, true}, {"pause", c.Node("n-1").Pause, false}, {"resume", c.Node("n-1").Resume, true},
	} {
		act.fn()
		if err := s.Run(s.Now()); err != nil {
			t.Fatal(err)
		}
		if _, ok := tracker.Since(); ok != act.settled {
			t.Errorf("after %s: settled %v", act.name, ok)
		}
	}
}
