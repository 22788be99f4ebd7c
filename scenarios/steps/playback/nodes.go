package playback

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// drainPause is how long kubectl drain waits after an eviction was refused.
const drainPause = 5 * time.Second

func (p *Player) changeNode(t *sim.Task, c *history.Change) error {
	if c.Verb == history.Create {
		return p.addNode(t, c.Object.(*corev1.Node))
	}
	name := cmp.Or(p.machines[c.Object.GetName()], c.Object.GetName())
	node := p.cluster.Node(name)
	switch {
	case node == nil:
		return errAbsent
	case c.Verb == history.Update:
		return p.update(t, c, name)
	case c.Verb == history.Drain && !p.isClosed(name):
		return obstacle("were not cordoned in this run")
	case c.Verb == history.Drain: // The node is removed or opened again at its time, even if a budget still holds pods back.
		p.cluster.Operator().Go("history", func(t *sim.Task) { p.drain(t, name) })
	case slices.Contains(p.cluster.Topology().ControlPlane.Hosts, name): // No new node would take its place.
		return obstacle("host the simulated control plane")
	case c.Verb == history.Fail:
		p.listener.Stops(name)
		fault.SwitchOf(p.cluster, name).Crash()
	case c.Verb == history.Recover && node.Up():
		return obstacle("had not stopped")
	case c.Verb == history.Recover:
		p.listener.Starts(name)
		fault.SwitchOf(p.cluster, name).Boot()
	default:
		return p.removeNode(t, name)
	}
	return nil
}

// addNode starts a machine, and waits until its kubelet has registered it.
func (p *Player) addNode(t *sim.Task, recorded *corev1.Node) error {
	node := api.Shallow(recorded)
	for host.FleetOf(p.cluster.Simulation()).Machine(node.Name) != nil { // Clouds use names again, but a simulation can't.
		node.Name += "-again"
	}
	p.machines[recorded.Name] = node.Name
	pool, price := p.PoolOf(recorded)
	if err := p.cluster.AddRecordedNode(node, pool, price); err != nil {
		return obstacle("this run had already")
	}
	p.listener.Starts(node.Name)
	for pause := firstPause; p.cluster.Node(node.Name) != nil; pause = min(2*pause, longestPause) {
		if _, registered := p.cluster.Store().Get(api.Nodes, node.Name); registered {
			break
		}
		t.Sleep(pause)
	}
	if !recorded.Spec.Unschedulable {
		return nil
	}
	return p.update(t, &history.Change{Object: recorded, Fields: []string{"spec.unschedulable"}}, node.Name)
}

func (p *Player) removeNode(t *sim.Task, name string) error {
	p.listener.Stops(name)
	if fleet := p.cluster.Fleet(); fleet != nil && p.cluster.Topology().Autoscaler.Name == cluster.NoAutoscaler {
		fleet.Terminate(name) // The history has the replacement, if there was one.
	} else {
		p.cluster.DeleteNode(name)
	}
	return p.remove(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}})
}

func (p *Player) isClosed(node string) bool {
	o, exists := p.cluster.Store().Get(api.Nodes, node)
	return exists && history.IsClosed(o.(*corev1.Node))
}

// drain evicts the pods that are on a node in this run, except those that belong to it.
func (p *Player) drain(t *sim.Task, node string) {
	pods := slices.DeleteFunc(p.activePods(""), func(pod *corev1.Pod) bool {
		owner := api.ControllerOf(&pod.ObjectMeta)
		return pod.Spec.NodeName != node || owner != nil && (owner.Kind == api.DaemonSets.Kind || owner.Kind == api.Nodes.Kind)
	})
	for p.isClosed(node) {
		if pods = slices.DeleteFunc(pods, func(pod *corev1.Pod) bool { return p.evictPod(t, pod) == nil }); len(pods) == 0 {
			return
		}
		t.Sleep(drainPause)
	}
}

// scaledNodes decides which changes of nodes are left to a simulated autoscaler. It must see the changes in their order.
type scaledNodes struct {
	isScaled func(*corev1.Node) bool
	// scaled and failed have the recorded names.
	scaled, failed map[string]bool
}

func (p *Player) scaledNodes() *scaledNodes {
	topology := p.cluster.Topology()
	s := &scaledNodes{scaled: map[string]bool{}, failed: map[string]bool{}}
	s.isScaled = func(n *corev1.Node) bool {
		a := topology.Autoscaler
		if a == nil || a.Name == cluster.NoAutoscaler {
			return false
		}
		name, _ := p.PoolOf(n)
		return a.InstanceTypes != nil && n.Labels[karpenter.NodePoolLabel] != "" ||
			slices.ContainsFunc(topology.NodePools, func(pool cluster.NodePool) bool { return pool.Name == name && pool.Scaling != nil })
	}
	for _, n := range p.Model.Nodes {
		s.scaled[n.Name] = s.isScaled(n)
	}
	return s
}

// takesOver is false for a failure, and for the recovery or the removal that follows it.
func (s *scaledNodes) takesOver(c *history.Change) bool {
	node, isNode := c.Object.(*corev1.Node)
	switch {
	case !isNode:
		return false
	case c.Verb == history.Create:
		s.scaled[node.Name], s.failed[node.Name] = s.isScaled(node), false
	case c.Verb == history.Fail, c.Verb == history.Recover:
		s.failed[node.Name] = c.Verb == history.Fail
		return false
	}
	return s.scaled[node.Name] && (c.Verb != history.Delete || !s.failed[node.Name])
}
