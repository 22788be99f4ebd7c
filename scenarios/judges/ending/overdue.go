package ending

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
)

// Overdue adds what the control plane would have done within the quiet period, had it worked for all of it. After an outage, clients
// back off, Leases have to expire, and a new controller manager gives each node a whole grace period.
func (r *Rule) Overdue(a *judges.Agenda) {
	until := min(a.Now.Add(desired.Reaction), r.state.LastDisturbance().Add(r.state.Patience()))
	for _, c := range r.state.Components() {
		switch why := r.state.WhyStopped(&c); {
		case why.Reason == desired.NoLeader:
			a.Watch(until, "%s elects a leader", c.Program)
		case why.Found() && c.StopsOthers():
			return
		}
	}
	for _, o := range r.cluster.Store().List(api.Nodes, "", nil) {
		node, isNode := o.(*corev1.Node)
		if isNode && api.IsNodeReady(node) && r.state.Silence(api.Key(corev1.NamespaceNodeLease, node.Name)) >= r.state.Quiet() {
			a.Watch(until, "the control plane notices that node %s is silent", node.Name)
		}
	}
}
