package convergence

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// Overdue adds what the control plane would have done within the quiet period, had it worked for all of it. After an outage, clients
// back off, Leases have to expire, and a new controller manager gives each node a whole grace period.
func (t *Tracker) Overdue(a *judges.Agenda) {
	until := min(a.Now.Add(reaction), t.disturbed.Add(t.Patience()))
	for _, c := range t.components() {
		switch why := t.stopped(&c); {
		case why.Reason == noLeader:
			a.Watch(until, "%s elects a leader", c.program)
		case why.Found() && c.stopsOthers():
			return
		}
	}
	for _, o := range t.cluster.Store().List(api.Nodes, "", nil) {
		node, isNode := o.(*corev1.Node)
		if isNode && api.IsNodeReady(node) && t.silence(api.Key(corev1.NamespaceNodeLease, node.Name)) >= t.Quiet() {
			a.Watch(until, "the control plane notices that node %s is silent", node.Name)
		}
	}
}
