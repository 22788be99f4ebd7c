package karpenter

import (
	"math"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
)

// adopt makes instances of the nodes that a NodePool had before the simulation began. They count for its limits and budgets. Their age
// counts from now, and a change of the node class does not make them drift.
func (c *Controller) adopt(p *nodePool) {
	if c.adopted[p.name] {
		return
	}
	c.adopted[p.name] = true
	for _, name := range c.cloud.Existing {
		n := c.Node(name)
		if n == nil || n.Labels[NodePoolLabel] != p.name || c.Fleet.Instance(name) != nil {
			continue
		}
		m := market{n.Labels[corev1.LabelInstanceTypeStable], n.Labels[corev1.LabelTopologyZone], n.Labels[CapacityTypeLabel] == spot}
		pool := &fleet.Pool{Scaling: fleet.Scaling{Max: math.MaxInt32, Spot: m.spot}, Name: p.name}
		o := &offering{Group: &fleet.Group{Pool: pool, Zone: m.zone, Template: api.Shallow(n)}, nodePool: p, market: m, adopted: true}
		c.offerings[o.Group], c.used[p.name] = o, true
		c.Fleet.Manage(name, o.Group)
	}
}
