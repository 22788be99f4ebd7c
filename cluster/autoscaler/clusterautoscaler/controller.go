package clusterautoscaler

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

// Name is the name of the program.
const Name = "cluster-autoscaler"

// status is the object of Events about the whole cluster. The ConfigMap itself is not written.
var status = &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "cluster-autoscaler-status"}}

// Controller is a running cluster autoscaler.
type Controller struct {
	*autoscaler.State
	settings Settings
	draws    *sim.Stream
	backoffs map[*fleet.Group]backoff
	// unneeded is since when each node has been unneeded, and unremovable until when a node is not checked again.
	unneeded, unremovable map[string]time.Time
	// cooldown is the time before which no scale-down starts.
	cooldown           time.Time
	removing, draining int
	// scanned is the version of the state at the last scan. Until that changes, nothing happens after due.
	scanned int
	due     time.Time
	// changed is when a scan last saw a new version.
	changed time.Time
}

// Start runs the autoscaler.
func Start(state *autoscaler.State, s Settings) *Controller {
	c := &Controller{
		State: state, settings: s, draws: state.Process.Stream(Name),
		backoffs: map[*fleet.Group]backoff{}, unremovable: map[string]time.Time{},
	}
	c.Loop("scan", func(t *sim.Task) {
		t.Sleep(s.ScanInterval)
		c.scan(t)
	})
	return c
}

func (c *Controller) scan(t *sim.Task) {
	if c.due = c.Clock(); c.scanned != c.Version() {
		c.scanned, c.changed = c.Version(), c.Clock()
	}
	c.removeOverdue()
	s := c.Snapshot()
	if !healthy(s.Nodes) {
		c.Eventf(status, corev1.EventTypeWarning, "ClusterUnhealthy", "Cluster is unhealthy")
		c.unneeded = nil
		return
	}
	if c.scaleUp(s, c.unschedulable(s)) || !c.settings.ScaleDownEnabled {
		return
	}
	if !c.scaleDown(c.findUnneeded(s)) {
		c.updateSoftTaints(t)
	}
}

func healthy(nodes []*autoscaler.Node) bool {
	unready := 0
	for _, n := range nodes {
		if !n.Upcoming && !api.IsNodeReady(n.Node) && !autoscaler.HasTaint(n.Node, toBeDeleted) {
			unready++
		}
	}
	return unready <= okUnreadyCount || unready*100 <= maxUnreadyPercent*len(nodes)
}

func (c *Controller) removeOverdue() {
	for _, i := range c.Overdue(c.settings.MaxNodeProvisionTime) {
		if c.Initialized(i.Name).IsZero() {
			c.Eventf(status, corev1.EventTypeWarning, "ScaleUpTimedOut", "Nodes added to group %s failed to register within %v", i.Group.Name(), c.settings.MaxNodeProvisionTime)
			c.backOff(i.Group)
		}
		if c.Spare(i.Group.Pool) > 0 {
			c.Eventf(status, corev1.EventTypeNormal, "DeleteUnregistered", "Removed unregistered node %s", i.Name)
			c.Fleet.Terminate(i.Name)
		}
	}
}

func (c *Controller) expendable(p *autoscaler.Pod) bool {
	return api.Deref(p.Spec.Priority, 0) < c.settings.ExpendablePriorityCutoff
}

// waits reports whether a time is still to come, and notes it for Outlook.
func (c *Controller) waits(until time.Time) bool {
	if until.After(c.due) {
		c.due = until
	}
	return until.After(c.Clock())
}

func (c *Controller) coolDown(d time.Duration) {
	if until := c.Clock().Add(d); until.After(c.cooldown) {
		c.cooldown = until
	}
}

// Outlook implements autoscaler.Autoscaler.
func (c *Controller) Outlook() (time.Duration, string) {
	if wait := c.due.Sub(c.Clock()); wait > 0 || c.scanned != c.Version() {
		return max(wait, 0) + c.settings.ScanInterval, "the cluster autoscaler decides whether to add or remove nodes"
	}
	return c.State.Outlook()
}
