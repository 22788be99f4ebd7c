package job

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/sim"
)

// pause is the critical path at which the back-off of a Job began, and the end of that back-off. Syncs in between, such as those after
// errors, set the timer again, but are not what the next pods wait for.
type pause struct {
	path sim.Path
	end  sim.Monotonic
}

// notePause is called by each sync that finds that the next pods have to wait.
func (c *Controller) notePause(key string, left time.Duration) {
	p := c.env.Process
	if !p.RecordsPaths() {
		return
	}
	known, began := c.pauses[key]
	if !began {
		known.path = p.Path()
	}
	known.end = p.Monotonic().Add(left)
	c.pauses[key] = known
}

// endPause continues the path of a back-off, if the pods that are now created have waited for one.
func (c *Controller) endPause(key string) {
	if known, began := c.pauses[key]; began {
		p := c.env.Process
		delete(c.pauses, key)
		p.Rejoin(p.Extend(known.path, failureWait, p.Monotonic().Sub(known.end)), nil)
	}
}

// Outlook implements outlook.Component.
func (c *Controller) Outlook(visit func(outlook.Due)) {
	for _, j := range api.Items[*batchv1.Job](c.jobInformer.List("", nil)) {
		Outlook(j, c.env.Clock(), visit)
	}
}

// Outlook calls visit if a Job has a deadline.
func Outlook(j *batchv1.Job, now time.Time, visit func(outlook.Due)) {
	if left, limited := untilDeadline(j, j.Status.StartTime, now); limited && !isFinished(j) {
		key := api.KeyOf(j)
		visit(outlook.Due{In: left, Resource: api.Jobs, Key: key, What: "job " + key + " reaches its activeDeadlineSeconds"})
	}
}
