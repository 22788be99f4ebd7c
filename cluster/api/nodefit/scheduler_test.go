package nodefit_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
	"github.com/fauxkube/fauxkube/cluster/scheduler/queue"
	"github.com/fauxkube/fauxkube/sim"
)

var pluginOf = map[nodefit.Rule]string{
	nodefit.Resources: names.NodeResourcesFit, nodefit.Taint: names.TaintToleration, nodefit.NodeAffinity: names.NodeAffinity,
	nodefit.HostPort: names.NodePorts, nodefit.Spread: names.PodTopologySpread, nodefit.Cordon: names.NodeUnschedulable,
	nodefit.PodAffinity: names.InterPodAffinity, nodefit.AntiAffinity: names.InterPodAffinity,
}

func TestEachNodeHasTheObstaclesThatTheSchedulerFinds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		nodes, running := drawCluster(t)
		pod := drawPod(t, "new")
		want := refusingPlugins(t, nodes, append(running, pod))
		all := nodefit.NewNodes(nil, nodes, running)
		fit := all.Fit(nodefit.NewPod(nil, pod))
		for _, n := range all {
			var got []string
			for _, o := range fit.Obstacles(n) {
				got = append(got, pluginOf[o.Rule])
			}
			slices.Sort(got)
			if !slices.Equal(slices.Compact(got), want[n.Name]) {
				t.Fatalf("%s has the obstacles %v, but is refused by %v", n.Name, fit.Obstacles(n), want[n.Name])
			}
		}
	})
}

func drawCluster(t *rapid.T) (nodes []*corev1.Node, pods []*corev1.Pod) {
	for i := range rapid.IntRange(1, 5).Draw(t, "nodes") {
		nodes = append(nodes, drawNode(t, i))
	}
	for i := range rapid.IntRange(0, 8).Draw(t, "running") {
		pod := drawPod(t, fmt.Sprint("pod-", i))
		pod.Spec.NodeName = pick(t, "node", nodes...).Name
		pod.DeletionTimestamp = pick(t, "deleted", nil, nil, new(metav1.Unix(1, 0)))
		pods = append(pods, pod)
	}
	return nodes, pods
}

// refusingPlugins runs the scheduler, and returns the plugins that refuse each node for the only pod without one.
func refusingPlugins(t *rapid.T, nodes []*corev1.Node, pods []*corev1.Pod) map[string][]string {
	simulation := sim.New(sim.Config{Seed: 1, NoWatchdog: true})
	defer simulation.Close()
	var attempts []scheduler.Explanation
	config := scheduler.Config{
		Explain:   func(_, _ string) bool { return true },
		Explained: func(e scheduler.Explanation) { attempts = append(attempts, e) },
	}
	alone, err := scheduler.StartAlone(simulation, config, nodes, idleOwner{})
	if err != nil {
		t.Fatal(err)
	}
	simulation.World().After(time.Second, func() { alone.Add(nil, pods) })
	if err := simulation.Run(sim.Time(2 * time.Second)); err != nil || len(attempts) == 0 || len(attempts[0].Nodes) != len(nodes) {
		t.Fatalf("error %v after the attempts %v", err, attempts)
	}
	plugins := map[string][]string{}
	for _, n := range attempts[0].Nodes {
		for _, refusal := range n.Refusals {
			plugins[n.Node] = append(plugins[n.Node], refusal.Plugin())
		}
		slices.Sort(plugins[n.Node])
	}
	return plugins
}

type idleOwner struct{}

func (idleOwner) Bound(*corev1.Pod)                 {}
func (idleOwner) Evicted(*corev1.Pod)               {}
func (idleOwner) Idle()                             {}
func (idleOwner) DemandOf(*corev1.Pod) queue.Demand { return nil }
