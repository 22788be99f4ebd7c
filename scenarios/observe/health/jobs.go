package health

import (
	"cmp"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Jobs is what has become of the Jobs of a CronJob's current template.
type Jobs struct {
	Started, Completed int
	// Failed, Replaced and FailedAttempts count since the last completion. An attempt is one start of a container.
	Failed, Replaced, FailedAttempts int
	// LastAttempt is the last attempt that failed.
	LastAttempt runtime.Exit
	// ReplacedPod is a pod of the Job that was replaced last, as it was then; nil if it had none.
	ReplacedPod *corev1.Pod
	// LostSince is when the last Job that failed or was replaced had been created, and CompletedSince the same for those that completed.
	LostSince, CompletedSince sim.Time

	// Progress is when the first of the active Jobs was created, or later when a container of theirs last ended.
	Progress sim.Time
	// HadOtherTemplate is true if Jobs of an earlier template have run.
	HadOtherTemplate bool

	// active says when each unfinished Job was created.
	active map[types.UID]sim.Time
	// earlier is the spec of the pods before it was changed, or nil. A controller that is behind may still use it.
	earlier *corev1.PodSpec
}

// Active counts the Jobs that have not finished.
func (j *Jobs) Active() int { return len(j.active) }

// Has reports whether a pod belongs to one of the active Jobs.
func (j *Jobs) Has(pod *corev1.Pod) bool {
	_, active := j.active[controllerUID(pod)]
	return active
}

// after returns the record for the next version of a workload: a new one if the template has changed, and nil for other kinds.
func (j *Jobs) after(old, next api.Object) *Jobs {
	cronJob, ok := next.(*batchv1.CronJob)
	if !ok {
		return nil
	}
	before, existed := old.(*batchv1.CronJob)
	if existed && before.UID == cronJob.UID &&
		(before.Generation == cronJob.Generation || equality.Semantic.DeepEqual(&before.Spec.JobTemplate.Spec, &cronJob.Spec.JobTemplate.Spec)) {
		return j
	}
	fresh := &Jobs{HadOtherTemplate: cronJob.Status.LastScheduleTime != nil || j != nil && (j.Started > 0 || j.HadOtherTemplate), active: map[types.UID]sim.Time{}}
	if existed && !equality.Semantic.DeepEqual(api.PodSpecOf(before), api.PodSpecOf(cronJob)) {
		fresh.earlier = api.PodSpecOf(before)
	}
	return fresh
}

// JobFailure returns the condition by which a Job fails or has failed, or nil.
func JobFailure(job *batchv1.Job) *batchv1.JobCondition {
	for i := range job.Status.Conditions {
		c := &job.Status.Conditions[i]
		if (c.Type == batchv1.JobFailed || c.Type == batchv1.JobFailureTarget) && c.Status == corev1.ConditionTrue {
			return c
		}
	}
	return nil
}

func (j *Jobs) follow(w *Workload, change *cluster.Change, by *api.Author, now sim.Time) {
	job := cmp.Or(change.New, change.Old).(*batchv1.Job)
	if change.Old == nil && (j.earlier == nil || !equality.Semantic.DeepEqual(j.earlier, &job.Spec.Template.Spec)) {
		if len(j.active) == 0 {
			j.Progress = now
		}
		j.Started, j.active[job.UID] = j.Started+1, now
	}
	created, active := j.active[job.UID]
	switch {
	case !active:
		return
	case api.Jobs.IsReady(job):
		*j = Jobs{Started: j.Started, Completed: j.Completed + 1, CompletedSince: max(j.CompletedSince, created), Progress: now, active: j.active}
	case JobFailure(job) != nil:
		j.Failed, j.LostSince = j.Failed+1, created
	case change.New != nil && job.DeletionTimestamp == nil:
		return
	case by != nil && by.User != nil && strings.HasSuffix(by.User.Name, ":cronjob-controller"):
		j.Replaced, j.LostSince, j.ReplacedPod = j.Replaced+1, created, nil
		if i := slices.IndexFunc(w.Replicas, func(p *Replica) bool { return controllerUID(p.Pod) == job.UID }); i >= 0 {
			j.ReplacedPod = w.Replicas[i].Pod
		}
	}
	delete(j.active, job.UID)
}

func (j *Jobs) attemptEnded(p *Replica, e runtime.Exit, succeeded bool, now sim.Time) {
	if j == nil || !j.Has(p.Pod) {
		return
	}
	if j.Progress = now; !succeeded {
		j.FailedAttempts, j.LastAttempt = j.FailedAttempts+1, e
	}
}

// IsPutAside reports whether an object is a suspended Job that neither a queue nor an owner is going to resume.
func IsPutAside(o api.Object) bool {
	job, isJob := o.(*batchv1.Job)
	return isJob && api.Deref(job.Spec.Suspend, false) && job.Labels["kueue.x-k8s.io/queue-name"] == "" &&
		api.ControllerOf(&job.ObjectMeta) == nil
}
