package expectations

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// extend moves the deadline of an extensible eventually that is still false, and reports whether it did.
func (t *trial) extend() bool {
	c, j := &t.progress, t.judge
	if !t.spec.Extensible || j.Extension == nil || t.missedProgressDeadline() {
		return false
	}
	more := j.Extension(j.simulation.Now().Sub(t.openedAt))
	if more <= 0 {
		return false
	}
	c.overdue, c.extended, c.deadline = false, true, j.after(more, "nothing more was due", t.withinElapsed)
	return true
}

// missedProgressDeadline reports whether the expression gets a Deployment that has exceeded its progressDeadlineSeconds.
func (t *trial) missedProgressDeadline() bool {
	for _, call := range t.watch.program.Found.Calls() {
		if call.Resource != api.Deployments {
			continue
		}
		o, _ := t.watch.view.Get(call.Resource, call.Key)
		if d, ok := o.(*appsv1.Deployment); ok && slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
			return c.Reason == "ProgressDeadlineExceeded"
		}) {
			return true
		}
	}
	return false
}
