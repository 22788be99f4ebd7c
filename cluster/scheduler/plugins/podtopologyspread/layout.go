package podtopologyspread

import (
	"encoding/binary"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// layout assigns the nodes to domains. It does not depend on selectors, so most workloads share one.
type layout struct {
	follower    framework.Follower
	constraints []constraint // of the first pod; their selectors are not used
	// allKeys means that only nodes with the labels of all constraints count. This is not the case for the system
	// defaults, so that nodes without a zone are still spread by host.
	allKeys    bool
	affinity   nodeaffinity.RequiredNodeAffinity
	pod        *corev1.Pod // the first of the similar pods, for its tolerations
	topologies []topology  // by constraint
	nodes      []nodeState // by slot
	lacksKey   []bool      // by slot: whether the node lacks the label of any constraint
	// kinds is equal for slots whose nodes differ at most in the value of their hostname, as far as the constraints go.
	kinds   []int32
	kindIDs map[string]int32
	// version changes whenever a node gets another place. No two layouts have the same.
	version int64
}

type nodeState struct {
	version int64 // of the node object; 0 means that there is no node
	pods    int64
}

// topology is the part of a layout for one constraint.
type topology struct {
	hosts   bool             // whether the key is the hostname
	domains map[string]int32 // by label value
	members []int32          // by domain: the number of nodes that count
	places  []place          // by slot
	counted int32            // the number of domains with at least one node that counts
	pods    int64            // the number of all pods on nodes that count
	lacking int32            // the number of nodes without the label
}

type place struct {
	domain int32 // -1 if the node does not have the label
	counts bool  // never without the label
}

// layout returns the layout with a key, updated to the current snapshot.
func (p *PodTopologySpread) layout(c *framework.Cycle, key []byte, constraints []constraint, allKeys bool) *layout {
	l, found := p.layouts.Find(key)
	if !found {
		*l = layout{
			constraints: constraints, allKeys: allKeys, pod: c.Pod.Pod, affinity: nodeaffinity.GetRequiredNodeAffinity(c.Pod.Pod),
			topologies: make([]topology, len(constraints)), kindIDs: map[string]int32{},
		}
		for i := range constraints {
			l.topologies[i] = topology{hosts: constraints[i].topologyKey == corev1.LabelHostname, domains: map[string]int32{}}
		}
	}
	changed := l.grow(len(c.Snapshot.Nodes)) || !found
	l.follower.Follow(c.Snapshot, func(slot int32) { changed = l.update(slot, c.Snapshot.Nodes[slot]) || changed })
	if changed {
		p.versions++
		l.version = p.versions
	}
	return l
}

// layoutKey returns everything that a layout depends on, except for the nodes.
func layoutKey(key []byte, pod *corev1.Pod, constraints []constraint, allKeys bool) []byte {
	key = binary.AppendUvarint(key, uint64(len(constraints)))
	honorNodes, honorTaints := false, false
	for i := range constraints {
		one := &constraints[i]
		key = helper.AppendString(key, one.topologyKey)
		key = append(key, bit(one.honorNodes)<<1|bit(one.honorTaints))
		honorNodes, honorTaints = honorNodes || one.honorNodes, honorTaints || one.honorTaints
	}
	key = append(key, bit(allKeys))
	if honorTaints {
		key = helper.AppendTolerations(key, pod.Spec.Tolerations)
	}
	if !honorNodes {
		return key
	}
	key = helper.AppendMap(key, pod.Spec.NodeSelector)
	if a := pod.Spec.Affinity; a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		terms := a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
		key = binary.AppendUvarint(key, uint64(len(terms))+1)
		for i := range terms {
			key = helper.AppendTerm(key, &terms[i])
		}
	}
	return key
}

func bit(b bool) byte {
	if b {
		return 1
	}
	return 0
}

func (l *layout) grow(slots int) (grown bool) {
	for len(l.nodes) < slots {
		l.nodes, l.lacksKey, l.kinds, grown = append(l.nodes, nodeState{}), append(l.lacksKey, true), append(l.kinds, 0), true
		for i := range l.topologies {
			l.topologies[i].places = append(l.topologies[i].places, place{domain: -1})
		}
	}
	return grown
}

// update takes note of a changed node, which is nil if it is gone. It reports whether the node has another place.
func (l *layout) update(slot int32, node *framework.NodeInfo) (moved bool) {
	was, is := l.nodes[slot], nodeState{}
	if node != nil {
		is = nodeState{node.ObjectVersion, int64(len(node.Pods))}
	}
	l.nodes[slot] = is
	if was.version != is.version {
		l.lacksKey[slot] = node == nil || !hasKeys(node.Node.Labels, l.constraints)
	}
	for i := range l.topologies {
		t := &l.topologies[i]
		before, after := t.places[slot], t.places[slot]
		if was.version != is.version {
			after = l.place(i, slot, node)
		}
		t.count(before, -1, was.pods)
		t.count(after, 1, is.pods)
		t.lacking += int32(bit(is.version != 0 && after.domain < 0)) - int32(bit(was.version != 0 && before.domain < 0))
		t.places[slot], moved = after, moved || before != after
	}
	if was.version != is.version {
		l.kinds[slot] = l.kind(slot)
	}
	return moved
}

func (l *layout) kind(slot int32) int32 {
	key := make([]byte, 0, 32)
	for i := range l.topologies {
		domain := l.topologies[i].places[slot].domain
		if l.topologies[i].hosts {
			domain = min(domain, 0)
		}
		key = binary.AppendVarint(key, int64(domain))
	}
	kind, known := l.kindIDs[string(key)]
	if !known {
		kind = int32(len(l.kindIDs))
		l.kindIDs[string(key)] = kind
	}
	return kind
}

func (l *layout) place(i int, slot int32, node *framework.NodeInfo) place {
	if node == nil {
		return place{domain: -1}
	}
	value, ok := node.Node.Labels[l.constraints[i].topologyKey]
	if !ok {
		return place{domain: -1}
	}
	return place{l.topologies[i].domain(value), (!l.allKeys || !l.lacksKey[slot]) && includes(&l.constraints[i], l.pod, l.affinity, node.Node)}
}

// includes reports whether a constraint counts a node. By default, it counts only nodes that match the pod's node
// affinity.
func includes(c *constraint, pod *corev1.Pod, affinity nodeaffinity.RequiredNodeAffinity, node *corev1.Node) bool {
	if c.honorNodes {
		if match, _ := affinity.Match(node); !match {
			return false
		}
	}
	return !c.honorTaints || helper.FindUntolerated(node.Spec.Taints, pod.Spec.Tolerations) == nil
}

func (t *topology) domain(value string) int32 {
	d, ok := t.domains[value]
	if !ok {
		d = int32(len(t.members))
		t.domains[value] = d
		t.members = append(t.members, 0)
	}
	return d
}

// count adds a node with its pods, or removes it if sign is -1.
func (t *topology) count(at place, sign int32, pods int64) {
	if !at.counts {
		return
	}
	t.pods += int64(sign) * pods
	before := t.members[at.domain]
	if t.members[at.domain] += sign; before == 0 || before+sign == 0 {
		t.counted += sign
	}
}
