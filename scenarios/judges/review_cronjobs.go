package judges

import (
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// creationTime is how long after its schedule a CronJob may have no Job.
const creationTime = time.Minute

// cronJobReason says why a CronJob has never created a Job although it should have, or "".
func (s *selectors) cronJobReason(c *batchv1.CronJob) string {
	if c.Status.LastScheduleTime != nil {
		return ""
	}
	for _, o := range s.store.List(api.Events, c.Namespace, nil) {
		e := o.(*corev1.Event)
		if e.Type == corev1.EventTypeWarning && e.Reason != "UnexpectedJob" && e.InvolvedObject.Kind == api.CronJobs.Kind && e.InvolvedObject.Name == c.Name {
			return "it never ran: " + e.Reason + ": " + e.Message
		}
	}
	due := DueTimes(c, 1)
	if len(due) > 0 && s.now().After(due[0].Add(creationTime)) && !api.Deref(c.Spec.Suspend, false) && !s.ranByHand(c) {
		return fmt.Sprintf("it never ran, although it was due at %s", due[0].Format(time.DateTime))
	}
	return ""
}

// cronJobDoubts finds CronJobs that the run says little or nothing about.
func (s *selectors) cronJobDoubts(c *batchv1.CronJob) []reports.Note {
	switch {
	case c.Status.LastScheduleTime != nil || s.cronJobReason(c) != "" || s.ranByHand(c):
		return nil
	case api.Deref(c.Spec.Suspend, false):
		return []reports.Note{remark("never-ran", "", "it never ran: it is suspended")}
	}
	return []reports.Note{remark("never-ran", "", "it never ran: its first schedule is after the run's end")}
}

// jobDoubts finds Jobs that nobody is going to resume.
func jobDoubts(job *batchv1.Job) []reports.Note {
	if !health.IsPutAside(job) || api.Jobs.IsReady(job) || health.JobFailure(job) != nil {
		return nil
	}
	return []reports.Note{remark("never-ran", "", "it has not run to its end: it is suspended")}
}

// ranByHand reports whether somebody created a Job from a CronJob.
func (s *selectors) ranByHand(c *batchv1.CronJob) bool {
	return slices.ContainsFunc(s.store.List(api.Jobs, c.Namespace, nil), func(o api.Object) bool {
		owner := api.ControllerOf(api.Meta(o))
		return owner != nil && owner.UID == c.UID
	})
}
