package cluster

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/kubelet/stages"
	"github.com/fauxkube/fauxkube/sim/host"
)

// kwok is a KWOK controller. It simulates the nodes of all pools that have the same stages.
type kwok struct {
	stages  *stages.Set
	down    stages.Down
	managed map[string]bool // by the node's name
	// onPower has the functions of Power.OnChange.
	onPower map[*Node][]func()
}

// kwokFor returns the controller for a set of stages. It starts one if there is none yet.
func (c *Cluster) kwokFor(set *stages.Set) *kwok {
	for _, k := range c.kwoks {
		if k.stages == set {
			return k
		}
	}
	k := &kwok{stages: set, managed: map[string]bool{}}
	machine := c.besideControlPlane(fmt.Sprintf("kwok-%d", len(c.kwoks)), c.topology.ControlPlane.Cores)
	machine.Spawn("kwok", func(p *host.Process) {
		stages.Start(p, stages.Config{
			Network: c.network, Server: apiAddress, Metrics: c.metrics, Stages: set, Down: &k.down,
			Manage: func(n *corev1.Node) bool { return k.managed[n.Name] },
		})
	})
	c.kwoks = append(c.kwoks, k)
	return k
}

// add has the controller simulate a node. An earlier one of the same name may have been deleted, which switched it off.
func (k *kwok) add(node string) {
	k.managed[node] = true
	k.down.Set(node, false)
}

func (k *kwok) remove(node string) { delete(k.managed, node) }

// object is the Node that an operator creates for KWOK. Its labels and annotations are those of the recordings.
func (p NodePool) object(name, zone string) *corev1.Node {
	labels, capacity := p.labels(), p.FullCapacity()
	for k, v := range map[string]string{ //sim:unordered builds another map
		"kubernetes.io/arch": "amd64", "kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "type": "kwok",
		corev1.LabelTopologyRegion: p.region(), corev1.LabelTopologyZone: zone,
	} {
		labels[k] = v
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels, Annotations: map[string]string{
			"kwok.x-k8s.io/node": "fake", "node.alpha.kubernetes.io/ttl": "0",
		}},
		Spec:   corev1.NodeSpec{Taints: p.Taints},
		Status: corev1.NodeStatus{Capacity: capacity, Allocatable: capacity},
	}
}
