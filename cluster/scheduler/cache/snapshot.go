package cache

import "github.com/fauxkube/fauxkube/cluster/scheduler/framework"

// UpdateSnapshot updates a snapshot to the current state of the cache.
func (c *Cache) UpdateSnapshot(s *framework.Snapshot) {
	nodesChanged := false
	for n := c.newest; n != nil && n.info.Generation > s.Generation; n = n.older {
		if n.info.Node == nil {
			continue
		}
		if slot := int(n.info.Slot); slot >= len(s.Nodes) || s.Nodes[slot] == nil || s.Nodes[slot].Node != n.info.Node {
			c.evict(s, n)
		}
		copied, isNew, affinity := s.Store(&n.info)
		n.summarise(copied)
		if nodesChanged = nodesChanged || isNew; affinity && !nodesChanged {
			s.UpdateAffinityLists(copied)
		}
	}
	if c.newest != nil {
		s.Generation = c.newest.info.Generation
	}
	if s.Known() > c.tree.len() {
		c.dropDeleted(s)
		nodesChanged = true
	}
	if nodesChanged {
		c.listNodes(s)
		s.RebuildAffinityLists()
	}
}

// evict removes a deleted node from the snapshot if a new node has reused its name or its slot.
func (c *Cache) evict(s *framework.Snapshot, n *node) {
	if existing := s.Node(n.name); existing != nil && existing.Slot != n.info.Slot {
		s.Drop(existing)
	}
	if int(n.info.Slot) < len(s.Nodes) {
		if previous := s.Nodes[n.info.Slot]; previous != nil && previous.Node.Name != n.name {
			s.Drop(previous)
		}
	}
}

func (c *Cache) dropDeleted(s *framework.Snapshot) {
	s.EachNode(func(copied *framework.NodeInfo) {
		if n := c.nodes[copied.Node.Name]; n == nil || n.info.Node == nil {
			s.Drop(copied)
		}
	})
}

func (c *Cache) listNodes(s *framework.Snapshot) {
	s.Order = s.Order[:0]
	c.tree.each(func(n *node) { s.Order = append(s.Order, n.info.Slot) })
}
