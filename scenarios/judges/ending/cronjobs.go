package ending

import (
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// schedules is how many runs of a CronJob are waited for, so that one can meet those before it.
const schedules = 5

// lastSchedule returns when all CronJobs will have been due some times. Times after limit do not count.
func (r *Rule) lastSchedule(limit sim.Time) (last sim.Time) {
	for _, o := range r.cluster.Store().List(api.CronJobs, "", nil) {
		c := o.(*batchv1.CronJob)
		if api.Deref(c.Spec.Suspend, false) || r.state.IsImported(c) {
			continue
		}
		for _, due := range judges.DueTimes(c, schedules) {
			if at := sim.Time(due.Sub(r.simulation.Start())).Add(desired.StartTime); at <= limit {
				last = max(last, at)
			}
		}
	}
	return last
}

// decidingSchedules is how many schedules it takes until two Jobs have been replaced.
const decidingSchedules = 3

// inDoubtUntil returns the time after which further Jobs of a CronJob would show nothing new. It is 0 if a Job that was created by hand has
// stood in for them.
func (r *Rule) inDoubtUntil(w *health.Workload) sim.Time {
	c, start := w.Object.(*batchv1.CronJob), r.simulation.Start()
	schedule, err := cronjob.Parse(&c.Spec)
	if err != nil || w.Jobs.Completed > 0 && w.Jobs.Started == w.Jobs.Completed && !r.wasScheduled(c) {
		return 0
	}
	at := start.Add(r.state.LastDisturbance().Duration())
	for range decidingSchedules {
		if at = schedule.Next(at); at.IsZero() { // There is no such day.
			return 0
		}
	}
	return sim.Time(at.Sub(start)).Add(desired.StartTime)
}

// wasScheduled reports whether a CronJob's schedule has led to a Job during the simulation.
func (r *Rule) wasScheduled(c *batchv1.CronJob) bool {
	last := c.Status.LastScheduleTime
	return last != nil && last.After(r.simulation.Start())
}

// untriedCronJobs returns an undecided finding for each CronJob that would be due after the run's end, and whose template has had no Job,
// has only had an attempt that failed, or has since lost something that it needs.
func (r *Rule) untriedCronJobs(tolerated *judges.Tolerated) (findings []reports.Finding) {
	now := r.simulation.Start().Add(r.simulation.Now().Duration())
	for _, w := range r.state.CronJobs().CronJobs {
		c := w.Object.(*batchv1.CronJob)
		schedule, err := cronjob.Parse(&c.Spec)
		if err != nil || api.Deref(c.Spec.Suspend, false) {
			continue
		}
		if jobs := w.Jobs; jobs.Completed+jobs.Failed == 0 && jobs.FailedAttempts == 1 && !tolerated.Excuses(c) {
			const message = "the only attempt of its Job has failed, and the next would end after the run; set a longer spec.timeout"
			findings = append(findings, stillToCome(c, "AttemptFailed", message))
			continue
		}
		lost := r.lostNeed(c)
		if w.Jobs.Started > 0 && lost == "" {
			continue
		}
		if next := schedule.Next(now); !next.IsZero() && !tolerated.Excuses(c) {
			subject := "it is first"
			if w.Jobs.Started > 0 {
				subject = "its pods need " + lost + ", which is gone, and it is next"
			} else if w.Jobs.HadOtherTemplate {
				subject = "its new template is first"
			}
			findings = append(findings, stillToCome(c, "NotDue", fmt.Sprintf(
				"%s due %v after the run's end; try it with the step kubectl: create job trial -n %s --from=cronjob/%s",
				subject, next.Sub(now).Round(time.Second), c.Namespace, c.Name)))
		}
	}
	return findings
}

// lostNeed names the first missing object or key without which the pods of a CronJob do not start, or returns "".
func (r *Rule) lostNeed(c *batchv1.CronJob) string {
	spec := api.PodSpecOf(c)
	needs := refs.NeededData(spec)
	if spec.ServiceAccountName != "" {
		needs = append(needs, refs.Data{Resource: api.ServiceAccounts, Name: spec.ServiceAccountName})
	}
	for i := range spec.Volumes {
		if claim := spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			needs = append(needs, refs.Data{Resource: api.PersistentVolumeClaims, Name: claim.ClaimName})
		}
	}
	for _, d := range needs {
		key := api.Key(c.Namespace, d.Name)
		o, exists := r.cluster.Store().Get(d.Resource, key)
		if !exists {
			return refs.Title(refs.To(d.Resource, key))
		}
		if i := slices.IndexFunc(d.Keys, func(key string) bool { return !hasDataKey(o, key) }); i >= 0 {
			return "the key " + d.Keys[i] + " of " + refs.Title(refs.Of(o))
		}
	}
	return ""
}

func hasDataKey(o api.Object, key string) (has bool) {
	switch o := o.(type) {
	case *corev1.Secret:
		_, has = o.Data[key]
	case *corev1.ConfigMap:
		if _, has = o.Data[key]; !has {
			_, has = o.BinaryData[key]
		}
	}
	return has
}
