package invariants

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// runningJob is a Job's number of active pods, and how many it may have.
type runningJob struct {
	active      int32
	parallelism int32
	// before is the parallelism until changed. The controller may not have seen the change yet.
	before  int32
	changed sim.Time
}

// checkParallelism checks the number of a Job's active pods whenever the controller creates one.
//
// There may be more pods for other reasons: the parallelism was reduced, or somebody else has created some. A new leader
// does not know yet what its predecessor has just created, and a creation is repeated if its response was lost.
func checkParallelism(c *Checker, broken report) {
	jobs := map[types.UID]*runningJob{}
	remembers := c.remembers(jobController)
	on(c, api.Jobs, func(old, new *batchv1.Job) {
		if new == nil {
			delete(jobs, old.UID)
			return
		}
		if old == nil {
			jobs[new.UID] = &runningJob{}
		}
		if job, now := jobs[new.UID], *new.Spec.Parallelism; job.parallelism != now {
			job.before, job.parallelism, job.changed = job.parallelism, now, c.now
		}
	})
	on(c, api.Pods, func(old, new *corev1.Pod) {
		was, is := activeFor(old, api.Jobs), activeFor(new, api.Jobs)
		if was == is {
			return
		}
		if job := jobs[was]; job != nil {
			job.active--
		}
		job := jobs[is]
		if job == nil { // The pod does not count, or its Job is gone.
			return
		}
		job.active++
		most := job.parallelism
		if c.now.Sub(job.changed) <= staleness {
			most = max(most, job.before)
		}
		if job.active > most && remembers() {
			broken(new, "it was created when there were already %d active pods, with a parallelism of %d", job.active-1, job.parallelism)
		}
	})
}

// checkForbid checks a CronJob's other Jobs whenever the controller creates one.
//
// Jobs that users create from a CronJob don't count: the controller knows its own by status.active. It asks the API server for those that
// its informer does not show, but not for the CronJob.
func checkForbid(c *Checker, broken report) {
	latest := map[types.UID]*batchv1.Job{} // that the controller has started, by CronJob
	remembers, blind := c.remembers(cronJobController), c.pausedBy(c.unseen(&c.managers, api.CronJobs, steadyAfter))
	on(c, api.CronJobs, func(old, new *batchv1.CronJob) {
		if new == nil {
			delete(latest, old.UID)
		}
	})
	on(c, api.Jobs, func(old, new *batchv1.Job) {
		if old != nil || !c.by(cronJobController) {
			return
		}
		ref := controllerOf(&new.ObjectMeta, api.CronJobs.Kind)
		if ref == nil {
			return
		}
		before := latest[ref.UID]
		latest[ref.UID] = new
		found, ok := c.config.Store.Get(api.CronJobs, api.Key(new.Namespace, ref.Name))
		if !ok || !remembers() || blind() {
			return
		}
		cronJob := found.(*batchv1.CronJob)
		if cronJob.Spec.ConcurrencyPolicy != batchv1.ForbidConcurrent || c.writes.writtenAfter(cronJob, c.now.Add(-staleness)) {
			return
		}
		running := cronJob.Status.Active
		if before != nil {
			running = append(running[:len(running):len(running)], corev1.ObjectReference{Namespace: before.Namespace, Name: before.Name})
		}
		for _, active := range running {
			if o, ok := c.config.Store.Get(api.Jobs, api.Key(active.Namespace, active.Name)); ok && !hasEnded(o.(*batchv1.Job)) {
				broken(new, "it was created while %s was still running", active.Name)
				return
			}
		}
	})
}

func hasEnded(j *batchv1.Job) bool {
	for i := range j.Status.Conditions {
		if t := j.Status.Conditions[i].Type; (t == batchv1.JobComplete || t == batchv1.JobFailed) && j.Status.Conditions[i].Status == corev1.ConditionTrue {
			return true
		}
	}
	return false
}

// remembers returns a function that reports whether the commit was made by a controller that must know what it has done
// before: its process has led for a while, and no response was lost. The controller may see the changes of others late.
func (c *Checker) remembers(user string) func() bool {
	paused := c.pausedBy(c.newLeader(&c.managers), c.unanswered(&c.managers, user))
	return func() bool { return c.by(user) && !paused() }
}
