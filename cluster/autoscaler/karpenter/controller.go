package karpenter

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

// Name is the name of the program.
const Name = "karpenter"

// Labels of nodes, and the name of the only NodePool.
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
	recheckPeriod       = 5 * time.Minute
	unavailableTTL      = 3 * time.Minute
)

// Controller is a running Karpenter.
type Controller struct {
	*autoscaler.State
	settings Settings
	// trigger is set when a pod starts to need a node.
	trigger sim.Signal
	// unavailable is until when each offering is assumed to have no capacity.
	unavailable map[*fleet.Group]time.Time
	// podEvent is when a pod last came to each node or left it; nominated is until when a node is kept for pending pods.
	podEvent, nominated map[string]time.Time
	terminating         map[string]bool
	// consolidated describes the last search that found nothing, and recheck is when it is repeated anyway.
	consolidated search
	recheck      time.Time
	validating   bool
	// starved is true if the last batch left pods without a node while offerings were unavailable.
	starved bool
}

// Start runs Karpenter.
func Start(state *autoscaler.State, s Settings) *Controller {
	c := &Controller{
		State: state, settings: s, unavailable: map[*fleet.Group]time.Time{},
		podEvent: map[string]time.Time{}, nominated: map[string]time.Time{}, terminating: map[string]bool{},
	}
	none := &corev1.Pod{}
	c.Pods.OnEvent(client.Handler{
		Add: func(o api.Object) { c.podChanged(none, o) }, Update: c.podChanged, Delete: func(o api.Object) { c.podChanged(o, none) },
	})
	c.Loop("provisioner", c.provision)
	c.Loop("disruption", func(t *sim.Task) {
		c.expire()
		if !c.consolidate(t) {
			t.Sleep(pollingPeriod)
		}
	})
	c.Loop("interruption", func(t *sim.Task) { c.interrupted(c.Fleet.Notices.Take(t)) })
	return c
}

func (c *Controller) podChanged(before, after api.Object) {
	old, pod := before.(*corev1.Pod), after.(*corev1.Pod)
	if autoscaler.IsUnschedulable(pod) && !autoscaler.IsUnschedulable(old) {
		c.trigger.Set()
	}
	if was, is := occupies(old), occupies(pod); was != is {
		c.podEvent[cmp.Or(is, was)] = c.Clock()
	}
}

// occupies returns the node that a pod keeps from being empty, or "".
func occupies(pod *corev1.Pod) string {
	if !api.IsPodActive(pod) || autoscaler.IsDaemon(pod) {
		return ""
	}
	return pod.Spec.NodeName
}

// Outlook implements autoscaler.Autoscaler. Expiry and the schedules of budgets are left out, since they never end.
func (c *Controller) Outlook() (wait time.Duration, what string) {
	if wait, what = c.State.Outlook(); what != "" {
		return wait, what
	}
	if c.starved {
		return unavailableTTL, "Karpenter tries again to launch nodes"
	}
	if c.validating || c.consolidated.version != c.Version() {
		return validationDelay, "Karpenter decides whether to consolidate nodes"
	}
	for _, i := range c.Fleet.Instances() {
		if c.settings.ConsolidateAfter == Never {
			break
		}
		if left := c.untilConsolidatable(i.Name) + pollingPeriod; left > 0 && (what == "" || left < wait) {
			wait, what = left, "Karpenter considers node "+i.Name+" for consolidation"
		}
	}
	return wait, what
}
