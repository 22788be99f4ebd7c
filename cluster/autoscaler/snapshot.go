package autoscaler

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
)

// Node is a real or planned node with its pods. It is never modified, so that snapshots can share it.
type Node struct {
	*corev1.Node
	// Group is nil for a node that the autoscaler does not manage.
	Group *fleet.Group
	Pods  []*Pod
	// Upcoming is true for a node that is planned or still starting, and Leaving for one that is being removed.
	Upcoming, Leaving bool

	usable bool
	load   nodefit.Load
}

func newNode(o *corev1.Node, g *fleet.Group) *Node { return &Node{Node: o, Group: g} }

func (n *Node) loaded() nodefit.Node { return nodefit.Node{Node: n.Node, Load: &n.load} }

// With returns a copy of the node with more pods.
func (n *Node) With(pods ...*Pod) *Node {
	added := make([]*nodefit.Pod, len(pods))
	for i, p := range pods {
		added[i] = p.constraints()
	}
	next := *n
	next.Pods = api.Append(n.Pods, pods...)
	next.load = n.load.With(added...)
	return &next
}

// Allocatable returns how much of a resource the node has for pods; CPU is in thousandths.
func (n *Node) Allocatable(name corev1.ResourceName) int64 {
	return nodefit.Amount(name, n.Status.Allocatable[name])
}

// Movable returns the pods that need another node if this one is removed.
func (n *Node) Movable() []*Pod {
	return slices.DeleteFunc(slices.Clone(n.Pods), func(p *Pod) bool { return p.Daemon || p.DeletionTimestamp != nil })
}

// Snapshot is a copy of the cluster on which scheduling is simulated.
type Snapshot struct {
	// Nodes has the existing nodes by name, then the upcoming ones.
	Nodes []*Node
	// Pending are the pods that the scheduler could not place, and Displaced the pods of leaving nodes.
	Pending, Displaced []*Pod
	// Possible are nodes that could be added. Their topology domains count as empty ones.
	Possible []*Node

	daemons []*Pod
	version int
}

// Snapshot returns a copy of the cluster that the caller may change.
func (s *State) Snapshot() *Snapshot {
	if s.snapshot == nil || s.snapshot.version != s.Version() {
		s.snapshot = s.build()
	}
	return s.snapshot.Clone()
}

// Clone returns a copy whose nodes can be changed independently.
func (s *Snapshot) Clone() *Snapshot {
	next := *s
	next.Nodes = slices.Clone(s.Nodes)
	return &next
}

func (s *State) build() *Snapshot {
	all := &Snapshot{version: s.Version(), daemons: s.daemons()}
	byNode := map[string][]*Pod{}
	for _, o := range s.Pods.List("", nil) {
		pod := o.(*corev1.Pod)
		node := cmp.Or(pod.Spec.NodeName, pod.Status.NominatedNodeName)
		if node == "" && IsDaemon(pod) {
			node = api.TargetNode(pod)
		}
		switch {
		case node != "" && !api.IsPodTerminal(pod):
			byNode[node] = append(byNode[node], s.parse(pod))
		case IsUnschedulable(pod):
			all.Pending = append(all.Pending, s.parse(pod))
		}
	}
	for _, o := range s.nodes.List("", nil) {
		n := newNode(o.(*corev1.Node), nil).With(byNode[o.GetName()]...)
		if i := s.Fleet.Instance(n.Name); i != nil {
			if s.initialized[n.Name].IsZero() {
				continue
			}
			n.Group = i.Group
		}
		if n.Leaving = s.leaving[n.Name]; n.Leaving {
			all.Displaced = append(all.Displaced, n.Movable()...)
		}
		n.usable = !n.Leaving && !n.Spec.Unschedulable && api.IsNodeReady(n.Node)
		all.Nodes = append(all.Nodes, n)
	}
	for _, i := range s.Fleet.Instances() {
		if s.initialized[i.Name].IsZero() && !s.leaving[i.Name] {
			all.Nodes = append(all.Nodes, all.Template(i.Group, i.Name))
		}
	}
	return all
}

// daemons returns a pod for each DaemonSet.
func (s *State) daemons() (pods []*Pod) {
	for _, o := range s.daemonSets.List("", nil) {
		template := api.PodTemplate(o).DeepCopy()
		template.Namespace = o.GetNamespace()
		for i := range template.Spec.Containers { // Requests default to limits only when the pod is created.
			r, requests := &template.Spec.Containers[i].Resources, corev1.ResourceList{}
			maps.Copy(requests, r.Limits)
			maps.Copy(requests, r.Requests)
			r.Requests = requests
		}
		pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
		pods = append(pods, &Pod{Pod: pod, Daemon: true, parsed: nodefit.WithoutVolumes(s.objects, pod)})
	}
	return pods
}

// Template returns a new node of a group with the pods of DaemonSets. It does not add the node to the snapshot.
func (s *Snapshot) Template(g *fleet.Group, name string) *Node {
	o := api.Shallow(g.Template)
	o.Name, o.Labels = name, api.With(o.Labels, corev1.LabelHostname, name)
	n := newNode(o, g)
	n.Upcoming, n.usable = true, true
	for _, p := range s.daemons {
		if p.constraints().Suits(o) {
			n = n.With(p)
		}
	}
	return n
}

// Remove takes a node out of the snapshot, and returns it with the pods that have been placed on it.
func (s *Snapshot) Remove(name string) *Node {
	i := slices.IndexFunc(s.Nodes, func(n *Node) bool { return n.Name == name })
	n := s.Nodes[i]
	s.Nodes = slices.Delete(s.Nodes, i, i+1)
	return n
}

// Place adds a pod to the first node on which it fits, among Nodes[from:to]. It returns the node, or nil.
func (s *Snapshot) Place(f *Fit, from, to int) *Node {
	for i := from; i < to; i++ {
		if n := s.Nodes[i]; n.usable && f.Obstacle(n) == "" {
			s.Nodes[i] = n.With(f.pod)
			return s.Nodes[i]
		}
	}
	return nil
}
