package invariants

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// markingPatience is how long the node controller may be idle while a lost node has ready pods. It retries with each pass.
const markingPatience = 2 * time.Minute

// checkMarked checks that the node controller marks the pods of a node as not ready after it has given up the node.
//
// Exceptions: a new leader does not finish what the old one began (kubernetes 135205, open in v1.36), nor does a controller that has
// seen an outdated state or got no answer when it wrote the node. A kubelet whose heartbeats fail may still report its pods as ready.
func checkMarked(c *Checker, broken report) {
	m := &marking{Checker: c, broken: broken, ready: map[string]map[string]sim.Time{}, lostAt: map[string]sim.Time{}}
	// The guards of look, for a node that was lost markingPatience ago.
	c.pausedBy(c.unsteady(&c.managers, markingPatience+steadyAfter), when(ResponseLost, func() bool { return within(c.lostNodeStatus, c.now, markingPatience) }))
	on(c, api.Pods, m.podChanged)
	on(c, api.Nodes, m.nodeChanged)
}

type marking struct {
	*Checker
	broken report
	// ready has the ready pods of each node, with the time of their last change.
	ready map[string]map[string]sim.Time
	// lostAt is when the controller gave up each node that is still lost. wrote is when it last marked a pod.
	lostAt map[string]sim.Time
	wrote  sim.Time
}

func (m *marking) podChanged(old, new *corev1.Pod) {
	if m.by(nodeController) {
		m.wrote = m.now
	}
	switch {
	case new != nil && api.IsPodReady(new):
		if m.ready[new.Spec.NodeName] == nil {
			m.ready[new.Spec.NodeName] = map[string]sim.Time{}
		}
		m.ready[new.Spec.NodeName][api.KeyOf(new)] = m.now
	case old != nil && api.IsPodReady(old):
		delete(m.ready[old.Spec.NodeName], api.KeyOf(old))
	}
}

func (m *marking) nodeChanged(old, new *corev1.Node) {
	switch {
	case old == nil:
	case new == nil:
		delete(m.lostAt, old.Name)
		delete(m.ready, old.Name)
	case readyStatus(new) != corev1.ConditionUnknown:
		delete(m.lostAt, new.Name)
	case readyStatus(old) == corev1.ConditionTrue && m.by(nodeController):
		at := m.now
		m.lostAt[new.Name] = at
		m.later(at.Add(markingPatience+m.config.ControllerManager.NodeLifecycle.MonitorPeriod), func() { m.look(new.Name, at) })
	}
}

// look reports a pod that has been ready since before its node was lost.
func (m *marking) look(node string, lost sim.Time) {
	if m.lostAt[node] != lost || m.lostNodeStatus >= lost || !m.managers.steady(m.now, m.now.Sub(lost)+steadyAfter) {
		return
	}
	if m.now.Sub(m.wrote) < markingPatience/2 {
		m.later(m.now.Add(markingPatience), func() { m.look(node, lost) })
		return
	}
	for _, key := range api.SortedKeys(m.ready[node]) {
		if pod, ok := m.config.Store.Get(api.Pods, key); ok && lost.Sub(m.ready[node][key]) > staleness {
			m.broken(pod, "it is still ready %v after its node %s was given up", m.now.Sub(lost).Round(time.Second), node)
			return
		}
	}
}
