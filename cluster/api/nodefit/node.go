package nodefit

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Node is a node with what runs on it.
type Node struct {
	*corev1.Node
	Load *Load
}

// Load is the pods of one node. The zero value has none.
type Load struct {
	pods []*Pod
	// repelling are those with anti-affinity.
	repelling []*Pod
	// free caches the node's room, and matches the number of pods by the identity of a term.
	free    room
	matches map[string]int
}

// With returns a copy with more pods.
func (l *Load) With(pods ...*Pod) Load {
	next := Load{pods: api.Append(l.pods, pods...), repelling: l.repelling, free: maps.Clone(l.free)}
	if next.free != nil {
		next.free.subtract(pods)
	}
	for _, p := range pods {
		if len(p.required.antiAffinity) > 0 {
			next.repelling = api.Append(next.repelling, p)
		}
	}
	return next
}

func (l *Load) count(t *term) int {
	count, known := l.matches[t.identity]
	if known || len(l.pods) == 0 {
		return count
	}
	for _, p := range l.pods {
		if t.matches(p) {
			count++
		}
	}
	if l.matches == nil {
		l.matches = map[string]int{}
	}
	l.matches[t.identity] = count
	return count
}

func (n Node) free() room {
	if n.Load.free == nil {
		n.Load.free = roomOf(n.Node)
		n.Load.free.subtract(n.Load.pods)
	}
	return n.Load.free
}

// Nodes are the nodes of a cluster.
type Nodes []Node

// NewNodes gives each node the pods that are bound to it and have not ended. For objects, see NewPod.
func NewNodes(objects Objects, nodes []*corev1.Node, pods []*corev1.Pod) Nodes {
	byNode := map[string][]*Pod{}
	for _, pod := range pods {
		if name := pod.Spec.NodeName; name != "" && !api.IsPodTerminal(pod) {
			byNode[name] = append(byNode[name], WithoutVolumes(objects, pod))
		}
	}
	all := make(Nodes, len(nodes))
	for i, n := range nodes {
		load := new(Load).With(byNode[n.Name]...)
		all[i] = Node{n, &load}
	}
	return all
}

// Fit prepares the placement of a pod among the nodes.
func (all Nodes) Fit(p *Pod) *Fit { return NewFit(p, slices.Values(all), Options{}) }
