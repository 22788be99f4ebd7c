package drill

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// collateral says why a replica stopped serving that the trial itself has spared. It is zero if no cause was recorded.
type collateral struct {
	// Kind is CauseScheduling if the pod was preempted, and CauseNode if its node was not ready.
	Kind reports.CauseKind `json:"kind"`
	// Node is the pod's node. Text is the cause in words.
	Node string `json:"node"`
	Text string `json:"text"`
}

// noteSpared records that a pod has just stopped serving, unless the trial has taken its node or an outage has begun before.
// It reads what the scheduler and the node controller have written, since that can be gone before the run stops again.
func (t *tracker) noteSpared(s *standing, pod *corev1.Pod) {
	node := pod.Spec.NodeName
	if s.lowest == 0 || slices.Contains(t.taken, node) {
		return
	}
	s.untraced = nil
	switch {
	case isPreempted(pod) || slices.Contains(s.preempted, pod.UID):
		s.collateral = collateral{reports.CauseScheduling, node, "the pod " + pod.Name + " was preempted for one that found no room"}
	case isNotReadyNode(t.cluster.Store(), node):
		s.collateral = collateral{reports.CauseNode, node, "the node " + node + " became NotReady while it ran the pod " + pod.Name}
	case pod.DeletionTimestamp == nil:
		s.untraced = pod
	}
}

func isNotReadyNode(store *cluster.Store, name string) bool {
	_, exists := store.Get(api.Nodes, name)
	return exists && !isReadyNode(store, name)
}

// traceOutages asks the run for the causes that noteSpared has left open, for the workloads that have gone down.
func (a *attempt) traceOutages() {
	var unsettled []reports.Finding
	for i := range a.tracker.standings {
		s := &a.tracker.standings[i]
		if s.untraced == nil || s.lowest > 0 || a.tracker.inventory.workloads[i].Replicas < 2 {
			continue
		}
		if unsettled == nil {
			unsettled = a.run.Unsettled()
		}
		if f := findingAbout(unsettled, refs.Of(s.untraced)); f != nil && recordedKind(f.Cause) != "" {
			s.collateral = collateral{f.Cause.Kind, s.untraced.Spec.NodeName, f.Cause.Text}
		}
		s.untraced = nil
	}
}

// Subjects of CauseStuck for outages in which spared replicas stopped serving.
const (
	sparedNodes    = "other nodes"
	sparedReplicas = "other replicas"
)

func (c collateral) root() root {
	switch c.Kind {
	case reports.CauseScheduling:
		return root{kind: CauseNoRoom}
	case reports.CauseNode:
		return root{CauseStuck, sparedNodes}
	}
	return root{CauseStuck, sparedReplicas}
}

// isCollateral reports whether a root is about spared replicas, and not about missing replacements.
func (r root) isCollateral() bool {
	return r == root{CauseStuck, sparedNodes} || r == root{CauseStuck, sparedReplicas}
}

// describeCollateral returns Cause.Text for such a root.
func describeCollateral(c *Cause) string {
	if c.subject == sparedReplicas {
		return "replicas of " + someOf(c.Workloads) + " stop serving although the trial does not touch them"
	}
	var nodes []string
	for _, w := range c.weaknesses {
		nodes = appendNew(nodes, w.outcome.collateral.Node)
	}
	slices.Sort(nodes)
	return fmt.Sprintf("nodes that were not lost (%s) become NotReady with the last replicas of %s", abridge(nodes), someOf(c.Workloads))
}
