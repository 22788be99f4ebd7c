package cache

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// AddNode adds a node.
func (c *Cache) AddNode(object *corev1.Node) {
	n := c.node(object.Name)
	c.tree.add(n, object)
	c.setNode(n, object)
}

// UpdateNode updates a node. As upstream, if the node's zone changes, the order of nodes in snapshots changes only when
// a node is added or removed.
func (c *Cache) UpdateNode(before, after *corev1.Node) {
	n, known := c.nodes[after.Name]
	if !known {
		n = c.node(after.Name)
		c.tree.add(n, after)
	}
	c.tree.update(n, before, after)
	c.setNode(n, after)
}

// RemoveNode removes a node. Its entry remains as long as it has pods.
func (c *Cache) RemoveNode(object *corev1.Node) error {
	n, known := c.nodes[object.Name]
	if !known || n.info.Node == nil {
		return fmt.Errorf("node %v is not found", object.Name)
	}
	c.tree.remove(n.info.Node)
	c.setImages(n, nil)
	n.info.Node = nil
	n.info.Allocatable, n.info.AllowedPods = nil, 0
	if c.ForgetsPodsOfNodes && len(n.info.Pods) > 0 {
		for _, p := range slices.Clone(n.info.Pods) {
			c.removePod(c.pods[p.Pod.UID]) // The last one takes the node's entry with it.
		}
		return nil
	}
	c.touchOrDrop(n)
	return nil
}

// NodeInfo returns the cached information about a node, or nil. It is only for event handlers, which must not keep it.
func (c *Cache) NodeInfo(name string) *framework.NodeInfo {
	if n := c.nodes[name]; n != nil {
		return &n.info
	}
	return nil
}

func (c *Cache) setNode(n *node, object *corev1.Node) {
	if n.info.Node == nil || !sameForScheduling(n.info.Node, object) {
		n.info.ObjectVersion = c.nextGeneration()
	}
	if n.info.Node == nil || !sameImages(n.info.Node.Status.Images, object.Status.Images) {
		c.setImages(n, object.Status.Images)
	}
	n.info.SetNode(c.symbols, object)
	c.touch(n)
}

// sameForScheduling reports whether Snapshot.ObjectVersion stays the same.
func sameForScheduling(a, b *corev1.Node) bool {
	return a.Spec.Unschedulable == b.Spec.Unschedulable &&
		equality.Semantic.DeepEqual(a.Spec.Taints, b.Spec.Taints) &&
		equality.Semantic.DeepEqual(a.Labels, b.Labels) &&
		equality.Semantic.DeepEqual(a.Status.DeclaredFeatures, b.Status.DeclaredFeatures)
}

// node returns the entry for a name. It creates the entry and assigns a slot if necessary.
func (c *Cache) node(name string) *node {
	if uint(c.expected) < uint(len(c.bySlot)) {
		if n := c.bySlot[c.expected]; n != nil && n.name == name {
			return n
		}
	}
	if n := c.nodes[name]; n != nil {
		return n
	}
	n := &node{name: name}
	n.info.Slot = c.takeSlot()
	c.nodes[name], c.bySlot[n.info.Slot] = n, n
	c.touch(n)
	return n
}

func (c *Cache) takeSlot() int32 {
	if last := len(c.freeSlots) - 1; last >= 0 {
		slot := c.freeSlots[last]
		c.freeSlots = c.freeSlots[:last]
		return slot
	}
	c.bySlot = append(c.bySlot, nil)
	return int32(len(c.bySlot) - 1)
}

func (c *Cache) nextGeneration() int64 {
	c.generation++
	return c.generation
}

// touch gives a changed node a new generation and moves it to the head of the list.
func (c *Cache) touch(n *node) {
	n.info.Generation = c.nextGeneration()
	if n == c.newest {
		return
	}
	c.unlink(n)
	n.older = c.newest
	if c.newest != nil {
		c.newest.newer = n
	}
	c.newest = n
}

func (c *Cache) touchOrDrop(n *node) {
	if n.info.Node != nil || len(n.info.Pods) > 0 {
		c.touch(n)
		return
	}
	c.unlink(n)
	delete(c.nodes, n.name)
	c.bySlot[n.info.Slot] = nil
	c.freeSlots = append(c.freeSlots, n.info.Slot)
}

func (c *Cache) unlink(n *node) {
	if n.newer != nil {
		n.newer.older = n.older
	}
	if n.older != nil {
		n.older.newer = n.newer
	}
	if n == c.newest {
		c.newest = n.older
	}
	n.newer, n.older = nil, nil
}
