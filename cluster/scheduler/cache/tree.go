package cache

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/node/topology"
)

// nodeTree holds the nodes of each zone, with zones and nodes in the order in which they were added.
type nodeTree struct {
	zones  []*zone
	byName map[string]*zone // by zone key
	zoneOf map[string]*zone // by node name
}

type zone struct {
	key   string
	nodes []*node
}

func newNodeTree() nodeTree {
	return nodeTree{byName: map[string]*zone{}, zoneOf: map[string]*zone{}}
}

func (t *nodeTree) len() int { return len(t.zoneOf) }

// add appends a node to its zone, unless it is already there.
func (t *nodeTree) add(entry *node, n *corev1.Node) {
	key := topology.GetZoneKey(n)
	if old := t.zoneOf[n.Name]; old != nil {
		if old.key == key {
			return
		}
		t.drop(old, n.Name)
	}
	z := t.byName[key]
	if z == nil {
		z = &zone{key: key}
		t.byName[key] = z
		t.zones = append(t.zones, z)
	}
	z.nodes = append(z.nodes, entry)
	t.zoneOf[n.Name] = z
}

func (t *nodeTree) remove(n *corev1.Node) {
	if z := t.zoneOf[n.Name]; z != nil {
		t.drop(z, n.Name)
	}
}

func (t *nodeTree) drop(z *zone, name string) {
	z.nodes = slices.DeleteFunc(z.nodes, func(n *node) bool { return n.name == name })
	delete(t.zoneOf, name)
	if len(z.nodes) == 0 {
		delete(t.byName, z.key)
		t.zones = slices.DeleteFunc(t.zones, func(other *zone) bool { return other == z })
	}
}

// update moves a node to the end of its new zone if its zone has changed.
func (t *nodeTree) update(entry *node, before, after *corev1.Node) {
	if topology.GetZoneKey(before) != topology.GetZoneKey(after) {
		t.add(entry, after)
	}
}

// each visits the nodes in round-robin order: the first node of every zone, then the second, and so on.
func (t *nodeTree) each(visit func(*node)) {
	for round, left := 0, t.len(); left > 0; round++ {
		for _, z := range t.zones {
			if round < len(z.nodes) {
				visit(z.nodes[round])
				left--
			}
		}
	}
}
