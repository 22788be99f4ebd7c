package clusterautoscaler

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
)

// group is what the autoscaler knows about a node group.
type group struct {
	// requested is the number of nodes that the outstanding scale-ups asked for, and requestedAt the time of the last one.
	requested   int
	requestedAt time.Time
	backoff     backoff
	// cooldown is the time before which the group's nodes are not considered for removal.
	cooldown time.Time
	// example is the last healthy node of the group, if there was one, and template what a new node is expected to look like.
	example, template *autoscaler.Node
	census
}

// census counts the instances of a group by their state.
type census struct {
	ready, unready, starting, unregistered, longUnregistered int
}

// expected returns how many instances may still become nodes.
func (c census) expected() int { return c.starting + c.unregistered }

// isReady is upstream's idea of a ready node, which is stricter than the condition Ready (GetNodeReadiness,
// FilterOutNodesWithStartupTaints).
func (s *Settings) isReady(n *corev1.Node) bool {
	for _, kind := range []corev1.NodeConditionType{corev1.NodeDiskPressure, corev1.NodeNetworkUnavailable} {
		if c := api.NodeCondition(n, kind); c != nil && c.Status == corev1.ConditionTrue {
			return false
		}
	}
	return api.IsNodeReady(n) && !api.IsUninitialized(n) && !slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key == corev1.TaintNodeNotReady || t.Key == corev1.TaintNodeDiskPressure || t.Key == corev1.TaintNodeNetworkUnavailable || s.isStartupTaint(t.Key)
	})
}

// isStarting reports whether a node that is not ready is young enough to be excused. The cluster's first nodes stand for old ones as soon
// as they have been usable.
func (c *Controller) isStarting(n *corev1.Node) bool {
	isNew := n.CreationTimestamp.After(c.started) || c.Initialized(n.Name).IsZero()
	return isNew && !c.settings.isReady(n) && c.Clock().Sub(n.CreationTimestamp.Time) < c.settings.maxNodeStartupTime
}

// updateGroups counts the instances, and ends the scale-ups that are complete or have timed out (updateScaleRequests).
func (c *Controller) updateGroups() {
	c.countInstances()
	for _, g := range c.Fleet.Groups {
		switch state := c.groups[g]; {
		case state.requested > 0 && state.expected()+state.longUnregistered > 0 && c.Clock().Sub(state.requestedAt) > c.settings.MaxNodeProvisionTime:
			c.Eventf(status, corev1.EventTypeWarning, "ScaleUpTimedOut", "Nodes added to group %s failed to register within %v", g.Name(), c.settings.MaxNodeProvisionTime)
			c.backOff(g)
			state.requested = 0
		case state.expected() == 0:
			state.requested = 0
		}
	}
}

func (c *Controller) countInstances() {
	for _, g := range c.Fleet.Groups {
		c.groups[g].census = census{}
	}
	unregistered := map[string]time.Time{}
	for _, i := range c.Fleet.Instances() {
		switch n, state := c.Node(i.Name), c.groups[i.Group]; {
		case n == nil:
			unregistered[i.Name] = cmp.Or(c.unregistered[i.Name], c.Clock())
			if c.Clock().Sub(unregistered[i.Name]) > c.settings.MaxNodeProvisionTime {
				state.longUnregistered++
			} else {
				state.unregistered++
			}
		case c.settings.isReady(n):
			state.ready++
		case c.isStarting(n):
			state.starting++
		default:
			state.unready++
		}
	}
	c.unregistered = unregistered
}

// removeUnregistered terminates the instances that have had no Node for too long.
func (c *Controller) removeUnregistered() {
	for _, i := range c.Fleet.Instances() {
		since, ok := c.unregistered[i.Name]
		if !ok || c.Spare(i.Group.Pool) <= 0 {
			continue
		}
		if deadline := since.Add(c.settings.MaxNodeProvisionTime); c.Clock().After(deadline) {
			c.Eventf(status, corev1.EventTypeNormal, "DeleteUnregistered", "Removed unregistered node %s", i.Name)
			c.Fleet.Terminate(i.Name)
			c.groups[i.Group].longUnregistered--
		} else if !c.Initialized(i.Name).IsZero() { // State.Transition covers new instances.
			c.waits(deadline)
		}
	}
}

// tolerable reports whether so many unready nodes are few enough.
func (s *Settings) tolerable(unready, all int) bool {
	return unready <= s.okUnreadyCount || int64(unready)*100_000 <= s.maxUnreadyPercentMilli*int64(all)
}

func (c *Controller) clusterHealthy(nodes []*autoscaler.Node) bool {
	unready := 0
	for _, n := range nodes {
		terminated := n.Group == nil && autoscaler.HasTaint(n.Node, toBeDeleted)
		if !terminated && !c.settings.isReady(n.Node) && !c.isStarting(n.Node) {
			unready++
		}
	}
	return c.settings.tolerable(unready, len(nodes))
}

// healthy reports whether few enough of the group's nodes are missing that no scale-up accounts for (IsNodeGroupHealthy).
func (g *group) healthy(s *Settings) bool {
	return s.tolerable(g.unready+g.expected()-g.requested, g.ready+g.unready+g.starting)
}

// backoff keeps the autoscaler from a group that has failed.
type backoff struct {
	until  time.Time
	length time.Duration
}

// after returns the back-off after another failure (utils/backoff).
func (b backoff) after(failure time.Time, s *Settings) backoff {
	switch previous := b.until.Add(-b.length); {
	case b.length == 0 || failure.Sub(previous) > s.backoffReset:
		b.length = s.InitialBackoff
	case !failure.Before(b.until):
		b.length = min(2*b.length, s.maxBackoff)
	}
	b.until = failure.Add(b.length)
	return b
}

func (c *Controller) backOff(g *fleet.Group) {
	state := c.groups[g]
	state.backoff = state.backoff.after(c.Clock(), &c.settings)
	c.waits(state.backoff.until)
}
