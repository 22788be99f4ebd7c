package clusterautoscaler

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
)

// stabilizationDelay is how long a node must have been ready to serve as the example of its group (processors/nodeinfosprovider).
const stabilizationDelay = time.Minute

// view returns all registered nodes. Expendable pods take no room on them, and neither do pods of DaemonSets that are not bound yet.
// Displaced has the pods of the nodes that are being drained.
func (c *Controller) view() *autoscaler.Snapshot {
	counts := func(p *autoscaler.Pod) bool {
		return !c.settings.expendable(p) && (p.Spec.NodeName != "" || p.Status.NominatedNodeName != "" && p.DeletionTimestamp == nil)
	}
	s := c.Snapshot()
	all := s.Nodes
	s.Nodes, s.Displaced = nil, nil
	for _, n := range all {
		switch {
		case n.Upcoming && c.Node(n.Name) == nil:
			continue
		case n.Upcoming:
			n = (&autoscaler.Node{Node: c.Node(n.Name), Group: n.Group, Pods: c.PodsOn(n.Name)}).Only(counts)
		case n.Leaving || slices.ContainsFunc(n.Pods, func(p *autoscaler.Pod) bool { return !counts(p) }):
			n = n.Only(counts)
		}
		if s.Nodes = append(s.Nodes, n); c.removing[n.Name] {
			s.Displaced = append(s.Displaced, n.Movable()...)
		}
	}
	return s
}

func (s *Settings) expendable(p *autoscaler.Pod) bool {
	return api.Deref(p.Spec.Priority, 0) < s.ExpendablePriorityCutoff
}

// updateTemplates decides what a new node of each group looks like: like one of its healthy nodes, else like the last such node, else as
// the cloud describes it (MixedTemplateNodeInfoProvider).
func (c *Controller) updateTemplates(s *autoscaler.Snapshot) {
	for _, n := range slices.Backward(s.Nodes) {
		if n.Group != nil && c.isExample(n.Node) {
			c.groups[n.Group].example = n
		}
	}
	for _, g := range c.Fleet.Groups {
		state := c.groups[g]
		state.template = c.settings.template(s, g, state.example)
	}
}

func (c *Controller) isExample(n *corev1.Node) bool {
	return c.settings.isReady(n) && !n.Spec.Unschedulable && !autoscaler.HasTaint(n, toBeDeleted) &&
		c.Clock().Sub(api.NodeCondition(n, corev1.NodeReady).LastTransitionTime.Time) > stabilizationDelay
}

// template returns a new node of a group. Without an example, it has the pods of all DaemonSets that select it. Otherwise it has those
// that run on the example, and of the others only those that can preempt their way in (podsExpectedOnFreshNode).
func (s *Settings) template(snapshot *autoscaler.Snapshot, g *fleet.Group, example *autoscaler.Node) *autoscaler.Node {
	o := api.Shallow(g.Template)
	if example != nil {
		o = api.Shallow(example.Node)
	}
	o.Spec.Taints = slices.DeleteFunc(slices.Clone(o.Spec.Taints), s.isTransient)
	n := snapshot.Template(&fleet.Group{Template: o}, "template")
	if n.Group = g; example == nil {
		return n
	}
	running := slices.DeleteFunc(slices.Clone(example.Pods), func(p *autoscaler.Pod) bool { return p.DeletionTimestamp != nil || !isDaemon(p) && !isMirror(p) })
	return n.Only(func(wanted *autoscaler.Pod) bool {
		critical := wanted.Spec.PriorityClassName == "system-node-critical" && api.Deref(wanted.Spec.PreemptionPolicy, corev1.PreemptLowerPriority) == corev1.PreemptLowerPriority
		return (critical || s.forceDaemonSets) && !slices.ContainsFunc(running, func(p *autoscaler.Pod) bool {
			return p.Namespace == wanted.Namespace && labels.SelectorFromValidatedSet(wanted.Labels).Matches(labels.Set(p.Labels))
		})
	}).With(running...)
}

// isTransient reports whether a new node is expected to lose a taint, or not to get it (SanitizeTaints).
func (s *Settings) isTransient(t corev1.Taint) bool {
	switch t.Key {
	case toBeDeleted, deletionCandidate, corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable, corev1.TaintNodeUnschedulable,
		corev1.TaintNodeMemoryPressure, corev1.TaintNodeDiskPressure, corev1.TaintNodeNetworkUnavailable, corev1.TaintNodePIDPressure,
		"node.cloudprovider.kubernetes.io/uninitialized", "node.cloudprovider.kubernetes.io/shutdown",
		"cloud.google.com/impending-node-termination", "NodeWithImpairedVolumes":
		return true
	}
	return s.isStartupTaint(t.Key) || slices.Contains(s.statusTaints, t.Key) || strings.HasPrefix(t.Key, "status-taint."+prefix)
}

func (s *Settings) isStartupTaint(key string) bool {
	return slices.Contains(s.startupTaints, key) || strings.HasPrefix(key, "startup-taint."+prefix) || strings.HasPrefix(key, "ignore-taint."+prefix) ||
		slices.ContainsFunc(s.startupTaintPrefixes, func(p string) bool { return strings.HasPrefix(key, p) })
}

// planned returns a copy of a template with another name.
func planned(template *autoscaler.Node, name string) *autoscaler.Node {
	n := template.With()
	n.Node = api.Shallow(n.Node)
	n.Name, n.Labels, n.Upcoming = name, api.With(n.Labels, corev1.LabelHostname, name), true
	return n
}

// addUpcoming puts templates in the place of the nodes that scale-ups have asked for and that are not ready yet. An instance that a group
// has launched by itself does not count, nor does one of a group in back-off (GetUpcomingNodes).
func (c *Controller) addUpcoming(s *autoscaler.Snapshot) {
	for _, g := range c.Fleet.Groups {
		state := c.groups[g]
		if state.requested == 0 || state.backoff.until.After(c.Clock()) {
			continue
		}
		s.Nodes = slices.DeleteFunc(s.Nodes, func(n *autoscaler.Node) bool {
			if n.Group != g || !c.isStarting(n.Node) {
				return false
			}
			if initialized := c.Initialized(n.Name); !initialized.IsZero() { // State.Transition covers the others.
				c.waits(state.requestedAt.Add(c.settings.MaxNodeProvisionTime))
			}
			return true
		})
		for i := range state.expected() {
			s.Nodes = append(s.Nodes, planned(state.template, fmt.Sprint("upcoming/", g.Name(), "/", i)))
		}
	}
}

// place adds a pod to the first of the nodes on which it fits, and reports whether there is one. nodes is a part of a snapshot.
func (c *Controller) place(p *autoscaler.Pod, fit *autoscaler.Fit, nodes []*autoscaler.Node) bool {
	for i, n := range nodes {
		if !n.Spec.Unschedulable && fit.Obstacle(n) == "" && !c.isRemoving(n.Name) {
			nodes[i] = n.With(p)
			return true
		}
	}
	return false
}

func (c *Controller) isRemoving(node string) bool {
	_, ok := c.removing[node]
	return ok
}
