package cluster

import (
	"cmp"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/internal/existing"
	"github.com/fauxkube/fauxkube/cluster/internal/noderules"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
)

// Nodes returns the Nodes that the cluster has when it has booted, sorted by name, without a simulation. They have their labels, taints
// and resources, but no UIDs, times or addresses. They share data with the topology, and must not be changed. The error says what is
// impossible about the topology.
func (t Topology) Nodes() ([]*corev1.Node, error) {
	t = t.withDefaults()
	if err := t.Check(); err != nil {
		return nil, err
	}
	byName := t.hostObjects()
	for _, p := range t.NodePools {
		for i := range p.Count {
			name := p.nodeName(i)
			if byName[name] != nil {
				return nil, p.nameTaken(name)
			}
			byName[name] = t.workerObject(p.node(i, t.Existing.node(name)))
		}
	}
	nodes := make([]*corev1.Node, 0, len(byName))
	for _, name := range api.SortedKeys(byName) {
		nodes = append(nodes, byName[name])
	}
	return nodes, nil
}

// hostObjects returns the Nodes of the control plane by name.
func (t *Topology) hostObjects() map[string]*corev1.Node {
	byName, plane := map[string]*corev1.Node{}, &t.ControlPlane
	if plane.Headless || plane.StoreOnly {
		return byName
	}
	for i := range plane.hosts() {
		config := t.hostConfig(i)
		instance := &cloud.Instance{Name: config.NodeName, Type: instanceType(config.Labels, config.Capacity)}
		instance.Zone, instance.Region = plane.zone(i), plane.Region
		byName[config.NodeName] = t.converged(config.Node(), instance)
	}
	return byName
}

func (t *Topology) workerObject(n *Node) *corev1.Node {
	p := *n.pool
	if p.Stages != nil {
		return t.converged(t.kwokObject(n), &cloud.Instance{Name: n.Name, Zone: n.zone, Region: p.region()})
	}
	if n.like != nil {
		p = p.like(n.like)
	}
	config := t.workerConfig(n, &p)
	instance := &cloud.Instance{Name: n.Name, Type: instanceType(p.Labels, config.Capacity), Zone: n.zone, Region: p.region()}
	n.resemble(&config, instance)
	return t.converged(config.Node(), instance)
}

func (t *Topology) converged(node *corev1.Node, instance *cloud.Instance) *corev1.Node {
	if !t.InCloud() {
		instance = nil
	}
	return noderules.Converged(node, instance)
}

// node returns a node of the pool that has no machine yet. like may be nil.
func (p *NodePool) node(i int, like *existing.Node) *Node {
	n := &Node{Name: p.nodeName(i), Pool: p.Name, zone: p.zone(i), pool: p, like: like}
	if like != nil {
		n.zone = cmp.Or(like.Zone(), n.zone)
	}
	return n
}

func (p *NodePool) nameTaken(name string) error {
	return fmt.Errorf("cluster: node pool %s: a node %s exists", p.Name, name)
}

// workerConfig returns the part of a kubelet's configuration that a pool decides.
func (t *Topology) workerConfig(n *Node, p *NodePool) kubelet.Config {
	labels := t.withDriverLabels(p.labels(), n.zone, p.region())
	return kubelet.Config{
		NodeName: n.Name, Labels: t.located(labels, n.zone, p.region()), Taints: p.Taints, ExternalCloud: t.InCloud(),
		Capacity: p.FullCapacity(), Allocatable: p.Allocatable, Settings: p.Kubelet, DeviceDrivers: p.DeviceDrivers,
		AllowedSysctls: t.AllowedSysctls, Gates: t.Gates,
	}
}

func (t *Topology) kwokObject(n *Node) *corev1.Node {
	object := n.pool.object(n.Name, n.zone)
	t.withDriverLabels(object.Labels, n.zone, n.pool.region())
	return object
}

func (t *Topology) hostName(i int) string { return t.machineName(fmt.Sprintf("cp-%d", i)) }

// hostConfig returns the part of a kubelet's configuration that the topology decides for a host of the control plane.
func (t *Topology) hostConfig(i int) kubelet.Config {
	plane := &t.ControlPlane
	labels, taints := map[string]string{controlPlaneLabel: ""}, controlPlaneTaints
	if len(plane.Nodes) > 0 {
		node := plane.Nodes[min(i, len(plane.Nodes)-1)]
		maps.Copy(labels, node.Labels)
		if node.Taints != nil {
			taints = node.Taints
		}
	}
	return kubelet.Config{
		NodeName: t.hostName(i), Labels: t.located(labels, plane.zone(i), plane.Region), Taints: taints, ExternalCloud: t.InCloud(),
		Capacity: controlPlaneCapacity(*plane), Settings: plane.Kubelet, AllowedSysctls: t.AllowedSysctls, Gates: t.Gates,
	}
}
