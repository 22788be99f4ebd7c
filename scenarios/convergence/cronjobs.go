package convergence

import (
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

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
	if due := dueTimes(c, 1); len(due) > 0 && s.now().After(due[0].Add(startTime)) && !api.Deref(c.Spec.Suspend, false) && !s.ranByHand(c) {
		return fmt.Sprintf("it never ran, although it was due at %s", due[0].Format(time.DateTime))
	}
	return ""
}

// dueTimes returns the first times at which a CronJob is due after its creation.
func dueTimes(c *batchv1.CronJob, n int) (times []time.Time) {
	schedule, err := cronjob.Parse(&c.Spec)
	if err != nil {
		return nil
	}
	at := c.CreationTimestamp.Time
	for range n {
		if at = schedule.Next(at); at.IsZero() { // There is no such day.
			break
		}
		times = append(times, at)
	}
	return times
}

// schedules is how many runs of a CronJob are waited for, so that one can meet those before it.
const schedules = 5

// Scheduled returns when all CronJobs will have been due some times. Times after limit do not count.
func (t *Tracker) Scheduled(limit sim.Time) (last sim.Time) {
	for _, o := range t.cluster.Store().List(api.CronJobs, "", nil) {
		c := o.(*batchv1.CronJob)
		if api.Deref(c.Spec.Suspend, false) || t.isOfImport(c) {
			continue
		}
		for _, due := range dueTimes(c, schedules) {
			if at := sim.Time(due.Sub(t.simulation.Start())).Add(startTime); at <= limit {
				last = max(last, at)
			}
		}
	}
	return last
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

// ranByHand reports whether somebody created a Job from a CronJob.
func (s *selectors) ranByHand(c *batchv1.CronJob) bool {
	return slices.ContainsFunc(s.store.List(api.Jobs, c.Namespace, nil), func(o api.Object) bool {
		owner := api.ControllerOf(api.Meta(o))
		return owner != nil && owner.UID == c.UID
	})
}
