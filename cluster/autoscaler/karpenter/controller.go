package karpenter

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

// Name is the name of the program.
const Name = "karpenter"

// Labels of nodes, and the name of the NodePool that the settings describe.
const (
	CapacityTypeLabel = "karpenter.sh/capacity-type"
	NodePoolLabel     = "karpenter.sh/nodepool"
	NodePool          = "default"
)

// Upstream's constants (pkg/controllers). The last is that of the provider for AWS.
const (
	pollingPeriod       = 10 * time.Second
	validationDelay     = 15 * time.Second
	registrationTimeout = 15 * time.Minute
	replacementTimeout  = 10 * time.Minute
	podEventWindow      = 10 * time.Second
	recheckPeriod       = 5 * time.Minute
	unavailableTTL      = 3 * time.Minute
)

// Controller is a running Karpenter.
type Controller struct {
	*autoscaler.State
	settings Settings
	// cloud is nil unless NodePools are read from the API.
	cloud *Cloud
	// pools are in the order in which they are tried. edits counts the changes of them and of classes.
	pools   []*nodePool
	classes map[classRef]*nodeClass
	edits   int
	// hasExpired is true once a node has reached expireAfter.
	hasExpired bool
	// referenced has the classes that NodePools have named.
	referenced   map[classRef]bool
	poolsChanged sim.Signal
	// poolInformer is nil until the kind NodePool has been discovered.
	poolInformer *client.Informer
	offerings    map[*fleet.Group]*offering
	// asked has the values that pods have asked for, by label. used has the NodePools that have launched a node.
	asked map[string][]string
	used  map[string]bool
	notes []Note
	// adopted has the NodePools whose existing nodes have been looked for.
	adopted map[string]bool

	// unplaced says for which pods the last batch found no node, and why.
	unplaced map[types.UID]string
	// trigger is set when a pod starts to need a node.
	trigger sim.Signal
	// unavailable is until when the cloud is assumed to have no capacity.
	unavailable map[market]time.Time
	// podEvent is when a pod last came to each node or left it; nominated is until when a node is kept for pending pods.
	podEvent, nominated, driftedAt map[string]time.Time
	terminating                    map[string]bool
	// consolidated describes the last search that found nothing, and recheck is when it is repeated anyway.
	consolidated search
	recheck      time.Time
	rests        rests
	validating   bool
	// starved is true if the last batch left pods without a node while offerings were unavailable.
	starved bool
	// nameKey is a random number that stands for the names which NodeClaims would get.
	nameKey uint64
	// budgetHolds has what was last recorded about budgets.
	budgetHolds map[budgetHold]bool
}

// Start runs Karpenter. If the fleet has groups, they are the offerings of a NodePool that the settings describe.
func Start(state *autoscaler.State, s Settings) *Controller {
	c := &Controller{
		State: state, settings: s, classes: map[classRef]*nodeClass{}, offerings: map[*fleet.Group]*offering{}, asked: map[string][]string{}, used: map[string]bool{},
		referenced:  map[classRef]bool{},
		unplaced:    map[types.UID]string{},
		nameKey:     uint64(state.Process.DrawNext(sim.NewKey("nodeclaim-names"))),
		unavailable: map[market]time.Time{}, podEvent: map[string]time.Time{}, nominated: map[string]time.Time{}, driftedAt: map[string]time.Time{}, terminating: map[string]bool{},
	}
	if len(c.Fleet.Groups) > 0 {
		p := s.nodePool()
		for _, g := range c.Fleet.Groups {
			c.offerings[g] = &offering{Group: g, nodePool: p, market: market{g.Pool.Name, g.Zone, g.Pool.Spot}}
			p.offerings = append(p.offerings, c.offerings[g])
		}
		c.pools = []*nodePool{p}
	}
	c.Pods.OnEvent(client.Handler{Add: c.podAdded, Update: c.podChanged, Delete: func(api.Object) { c.stir() }})
	c.Loop("provisioner", c.provision)
	c.Loop("expiration", c.expire)
	c.Loop("disruption", func(t *sim.Task) {
		if c.AwaitRunning(t); !c.disrupt(t) {
			t.Sleep(pollingPeriod)
		}
	})
	c.Loop("interruption", func(t *sim.Task) {
		i := c.Fleet.Notices.Take(t)
		if c.AwaitRunning(t); c.Fleet.Instance(i.Name) != nil {
			c.interrupted(i)
		}
	})
	return c
}

func (c *Controller) version() int { return c.Version() + c.edits }

// poolOf returns the NodePool that a group belongs to. It is nil for a nil group, and after the NodePool was deleted.
func (c *Controller) poolOf(g *fleet.Group) *nodePool {
	if g == nil {
		return nil
	}
	return c.current(c.offerings[g].nodePool)
}

func (c *Controller) podAdded(o api.Object) {
	if c.cloud != nil {
		c.ask(o.(*corev1.Pod))
	}
	c.podChanged(&corev1.Pod{}, o)
}

func (c *Controller) podChanged(before, after api.Object) {
	old, pod := before.(*corev1.Pod), after.(*corev1.Pod)
	if autoscaler.IsUnschedulable(pod) && !autoscaler.IsUnschedulable(old) {
		c.trigger.Set()
	}
	if old.Spec.NodeName == "" && pod.Spec.NodeName != "" {
		c.stir()
	}
	if node := pod.Spec.NodeName; isPodEvent(old, pod) && c.Clock().Sub(c.podEvent[node]) >= podEventWindow {
		c.podEvent[node] = c.Clock()
	}
}

// isPodEvent reports whether a change restarts the consolidateAfter of a pod's node: the pod was bound, began to terminate, or ended.
func isPodEvent(old, pod *corev1.Pod) bool {
	return pod.Spec.NodeName != "" && !isOwnedBy(pod, "DaemonSet") &&
		(old.Spec.NodeName == "" || old.DeletionTimestamp == nil && pod.DeletionTimestamp != nil || !api.IsPodTerminal(old) && api.IsPodTerminal(pod))
}

// Outlook implements outlook.Component. The schedules of budgets, and any expiry after the first, are left out, since they never end.
func (c *Controller) Outlook(visit func(outlook.Due)) {
	c.firstExpiry(visit)
	switch d, isInTransition := c.Transition(); {
	case c.IsDown():
	case isInTransition:
		visit(d)
	case c.starved:
		visit(outlook.Due{In: unavailableTTL, Repeats: true, What: "Karpenter tries again to launch nodes"})
	case c.isDiscovering():
		visit(outlook.Due{In: time.Minute, Repeats: true, What: "Karpenter reads its NodePools"})
	case c.validating || c.consolidated.version != c.version():
		visit(outlook.Due{In: validationDelay, Repeats: true, What: "Karpenter decides whether to consolidate nodes"})
	case c.rests.postponed:
		const what = "Karpenter searches again for nodes to consolidate"
		visit(outlook.Due{In: max(c.recheck.Sub(c.Clock()), 0) + pollingPeriod, Repeats: true, What: what})
	default:
		if wait, what := c.nextCandidate(); what != "" {
			visit(outlook.Due{In: wait, What: what})
		}
	}
}

// nextCandidate returns how long it takes until a further node may be disrupted. The text is empty if there is none.
func (c *Controller) nextCandidate() (wait time.Duration, what string) {
	for _, i := range c.Fleet.Instances() {
		p := c.poolOf(i.Group)
		if p == nil {
			return pollingPeriod, "node " + i.Name + " is removed"
		}
		left := c.nominated[i.Name].Sub(c.Clock())
		if p.consolidateAfter != Never && p.replicas == nil && (!c.IsSettled(i.Name) || c.offerings[i.Group].nodePool != p) {
			left = max(left, c.untilConsolidatable(i.Name, p))
		}
		if left > -pollingPeriod && (what == "" || left+pollingPeriod < wait) {
			wait, what = left+pollingPeriod, "Karpenter considers node "+i.Name+" for consolidation"
		}
	}
	return wait, what
}
