package karpenter

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/autoscaler"
)

// keepReplicas launches or terminates nodes until a static NodePool has its number of replicas (pkg/controllers/static).
func (c *Controller) keepReplicas(p *nodePool) {
	s := c.Snapshot()
	nodes := slices.DeleteFunc(slices.Clone(s.Nodes), func(n *autoscaler.Node) bool { return c.poolOf(n.Group) != p || n.Leaving })
	if missing := min(*p.replicas-len(nodes), c.roomForNodes(p)); missing > 0 {
		for wanted := c.blankClaim(s, p); missing > 0 && c.launch(wanted) != nil; {
			missing--
		}
	}
	if len(nodes) <= *p.replicas {
		return
	}
	isProtected := func(n *autoscaler.Node) bool {
		return slices.ContainsFunc(n.Pods, func(pod *autoscaler.Pod) bool { return optsOut(pod.Pod, c.Clock()) })
	}
	slices.SortStableFunc(nodes, func(a, b *autoscaler.Node) int {
		return cmp.Or(trueFirst(!isProtected(a), !isProtected(b)), cmp.Compare(newCandidate(a, nil, p).cost, newCandidate(b, nil, p).cost))
	})
	for _, n := range nodes[:len(nodes)-*p.replicas] {
		c.terminate(n.Name, forceful)
	}
}

// roomForNodes returns how many more nodes the limit of a static NodePool allows. Nodes that are leaving still count.
func (c *Controller) roomForNodes(p *nodePool) int {
	limit, limited := p.limits[resourceNodes]
	if !limited {
		return maxReplicas
	}
	room := int(min(limit.Value(), 2*maxReplicas))
	for _, i := range c.Fleet.Instances() {
		if c.poolOf(i.Group) == p {
			room--
		}
	}
	return room
}
