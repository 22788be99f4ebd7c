package clusterautoscaler

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

var (
	scanPause   = sim.PollWait("the next scan of the node autoscaler", "clusterAutoscaler.scan-interval")
	scanWait    = sim.TimerWait("the next scan of the node autoscaler", "clusterAutoscaler.scan-interval")
	backoffWait = sim.TimerWait("the back-off after a failed scale-up", "clusterAutoscaler.initial-node-group-backoff-duration")
	youngPods   = sim.TimerWait("the node autoscaler's delay for new pods", "clusterAutoscaler.new-pod-scale-up-delay")
)

// Name is the name of the program.
const Name = "cluster-autoscaler"

const (
	// scanTime is the least time between two scans. It is assumed: upstream's scans read and write the status ConfigMap, and the client
	// sends five requests a second.
	scanTime = 400 * time.Millisecond
	// maxPodChangeAge is for how long after a pod became unschedulable its changes start a scan (loop/trigger.go).
	maxPodChangeAge = 10 * time.Second
	// followUpScans is how many scans start without a wait after one that has added or removed nodes (main.go).
	followUpScans = 2
)

// status is the object of Events about the whole cluster. The ConfigMap itself is not written.
var status = &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "cluster-autoscaler-status"}}

// Controller is a running cluster autoscaler.
type Controller struct {
	*autoscaler.State
	settings Settings
	draws    *sim.Stream
	// owners are the informers of the kinds that control pods. priorities has the ConfigMap of the priority expander, if that is used.
	owners     map[string]*client.Informer
	priorities *client.Informer

	started time.Time
	// podArrived is set when a pod becomes unschedulable.
	podArrived sim.Signal
	// followUps is how many of the next scans start without a wait.
	followUps int

	groups map[*fleet.Group]*group
	// unregistered is since when each instance has had no Node.
	unregistered map[string]time.Time
	// unneeded is since when each node has been unneeded, and unremovable until when a node is not checked again.
	unneeded, unremovable map[string]time.Time
	// planned is when unneeded nodes were last looked for, and shortestInterval the shortest time between two such searches.
	planned          time.Time
	shortestInterval time.Duration
	// cooldown is the time before which no scale-down starts.
	cooldown time.Time
	// removing has the nodes that are being removed, and whether each is drained.
	removing map[string]bool

	// scanned is the version of the state at the last scan. Until that changes, nothing happens after due.
	scanned int
	due     time.Time
	// changed is when a scan last saw a new version.
	changed time.Time
}

// Start runs the autoscaler.
func Start(state *autoscaler.State, s Settings) *Controller {
	c := newController(state, s)
	c.Pods.OnEvent(client.Handler{Add: c.observePod, Update: func(_, o api.Object) { c.observePod(o) }})
	c.Loop("scan", func(t *sim.Task) {
		c.awaitScan(t)
		c.AwaitRunning(t)
		c.scan(t)
	})
	return c
}

func newController(state *autoscaler.State, s Settings) *Controller {
	c := &Controller{
		State: state, settings: s, draws: state.Process.Stream(Name), started: state.Clock(), shortestInterval: max(s.UnneededTime, 1),
		groups: map[*fleet.Group]*group{}, unremovable: map[string]time.Time{}, removing: map[string]bool{},
	}
	c.watchOwners()
	c.watchPriorities()
	for _, g := range c.Fleet.Groups {
		// The cluster's first nodes may still be starting. They count as asked for.
		c.groups[g] = &group{requested: g.Size(), requestedAt: c.started}
	}
	return c
}

func (c *Controller) observePod(o api.Object) {
	pod := o.(*corev1.Pod)
	if pod.Spec.NodeName != "" || api.IsPodTerminal(pod) {
		return
	}
	scheduled := api.PodCondition(pod, corev1.PodScheduled)
	if scheduled != nil && scheduled.Reason == corev1.PodReasonUnschedulable && c.Clock().Sub(scheduled.LastTransitionTime.Time) <= maxPodChangeAge {
		c.podArrived.Set()
	}
}

// awaitScan returns when the next scan is due (LoopTrigger.Wait).
func (c *Controller) awaitScan(t *sim.Task) {
	if !c.settings.frequentLoops {
		t.For(scanPause).Sleep(c.settings.ScanInterval)
		return
	}
	t.For(scanPause).Sleep(scanTime)
	if c.followUps > 0 {
		c.followUps--
	} else {
		t.For(scanPause).Wait(max(c.settings.ScanInterval-scanTime, 0), &c.podArrived)
	}
	c.podArrived.Clear()
}

// scan is upstream's RunOnce.
func (c *Controller) scan(t *sim.Task) {
	if c.due = c.Clock(); c.scanned != c.Version() {
		c.scanned, c.changed = c.Version(), c.Clock()
	}
	s := c.view()
	c.updateGroups()
	c.removeUnregistered()
	if !c.clusterHealthy(s.Nodes) {
		c.Eventf(status, corev1.EventTypeWarning, "ClusterUnhealthy", "Cluster is unhealthy")
		c.unneeded = nil
		return
	}
	c.updateTemplates(s)
	c.addUpcoming(s)
	morePodsExpected := c.scaleUp(s, c.unschedulable(s))
	if !c.settings.ScaleDownEnabled {
		return
	}
	if unneeded := c.findUnneeded(s); !morePodsExpected {
		c.scaleDown(t, c.removable(unneeded, s.Nodes))
	}
	c.updateSoftTaints(t, s.Nodes)
}

// waits reports whether a time is still to come, and notes it for Outlook.
func (c *Controller) waits(until time.Time) bool {
	if until.After(c.due) {
		c.due = until
	}
	return until.After(c.Clock())
}

// coolDown delays scale-downs: in the whole cluster or, with scale-down-delay-type-local, in one group.
func (c *Controller) coolDown(g *fleet.Group, d time.Duration) {
	cooldown := &c.cooldown
	if c.settings.localDelays {
		cooldown = &c.groups[g].cooldown
	}
	if until := c.Clock().Add(d); until.After(*cooldown) {
		*cooldown = until
	}
}

// Outlook implements outlook.Component.
func (c *Controller) Outlook(visit func(outlook.Due)) {
	if c.IsDown() {
		return
	}
	scan := c.settings.ScanInterval
	if wait := c.due.Sub(c.Clock()); wait > 0 || c.scanned != c.Version() {
		const what = "the cluster autoscaler decides whether to add or remove nodes"
		visit(outlook.Due{In: max(wait, 0) + scan, Repeats: wait <= 0 && scan <= time.Minute, What: what})
	} else if d, ok := c.Transition(); ok {
		d.Repeats = len(c.removing) == 0 // A removal has timeouts, however long.
		visit(d)
	}
}
