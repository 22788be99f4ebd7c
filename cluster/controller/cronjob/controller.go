package cronjob

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/marks"
)

// Pool is the argument for the number of workers.
var Pool = controller.Pool{Argument: "concurrent-cron-job-syncs", Default: 5, Of: "CronJobs"}

var scheduleWait = sim.TimerWait("the schedule of a CronJob", "schedule")

var manyStarts = marks.New("cron jobs: more than a hundred starts were missed")

// Controller is the CronJob controller.
type Controller struct {
	env      *controller.Env
	client   *client.Client
	recorder *client.Recorder
	owned    controller.Owned
	queue    *client.WorkQueue[string]
	syncCost host.Op
	// Planted bugs.
	ignoresForbid, givesUp, believesCache bool

	cronJobs, jobs *client.Informer
}

// New returns a controller that has not been started.
func New() controller.Controller { return &Controller{} }

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env = env
	c.ignoresForbid = env.Planted("cronjob/ignores-forbid")
	c.givesUp, c.believesCache = env.Planted("cronjob/gives-up"), env.Planted("cronjob/believes-cache")
	c.client = env.NewClient("cronjob-controller")
	c.recorder = env.Recorder(c.client, "cronjob-controller")
	c.queue = client.NewWorkQueue[string](env.Process, "cronjob", client.QueueConfig{})
	c.syncCost = env.Process.Op("kcm.cronjob.sync")
	c.jobs = env.Informers.For(api.Jobs, client.Options{})
	c.cronJobs = env.Informers.For(api.CronJobs, client.Options{})
	c.owned = controller.Owned{Owners: c.cronJobs, Queue: c.queue}
	c.jobs.AddIndex(byCronJob, cronJobOf)
	c.watch()
	loop := controller.Workers[string]{Name: "cronjob", Queue: c.queue, Sync: c.sync}
	loop.RunPool(env, Pool, env.Synced(c.jobs, c.cronJobs))
}

// byCronJob indexes Jobs by the key of the CronJob that controls them.
const byCronJob = "cronJob"

func cronJobOf(job api.Object) []string {
	if ref := api.ControllerOf(api.Meta(job)); ref != nil && ref.Kind == api.CronJobs.Kind {
		return []string{api.Key(job.GetNamespace(), ref.Name)}
	}
	return nil
}

func (c *Controller) watch() {
	enqueue := func(o api.Object) { c.queue.Add(api.KeyOf(o)) }
	c.jobs.OnEvent(client.Handler{Add: c.owned.Added, Update: c.owned.Updated, Delete: c.owned.Deleted})
	c.cronJobs.OnEvent(client.Handler{Add: enqueue, Delete: enqueue, Update: func(old, cur api.Object) {
		before, now := &old.(*batchv1.CronJob).Spec, &cur.(*batchv1.CronJob).Spec
		if before.Schedule == now.Schedule && api.Deref(before.TimeZone, "") == api.Deref(now.TimeZone, "") {
			enqueue(cur)
			return
		}
		c.rescheduled(cur.(*batchv1.CronJob))
	}})
}

// rescheduled waits for the first time of a new schedule.
func (c *Controller) rescheduled(cj *batchv1.CronJob) {
	schedule, err := Parse(&cj.Spec)
	if err != nil {
		c.recorder.Eventf(cj, corev1.EventTypeWarning, "UnParseableCronJobSchedule", "unparseable schedule for cronjob: %s", cj.Spec.Schedule)
		return
	}
	c.queue.Delay(api.KeyOf(cj), scheduleWait, untilNext(cj, &cj.Status, schedule, c.env.Clock()))
}

// pass is one sync of one CronJob.
type pass struct {
	*Controller
	t      *sim.Task
	cj     *batchv1.CronJob
	status batchv1.CronJobStatus // Its slices and pointers are replaced, never written through.
	now    time.Time
	// changed says that the status has to be written.
	changed bool
}

func (c *Controller) sync(t *sim.Task, key string) error {
	found, ok := c.cronJobs.Get(api.SplitKey(key))
	if !ok {
		return nil
	}
	cj := found.(*batchv1.CronJob)
	jobs := api.Items[*batchv1.Job](c.jobs.ByIndex(byCronJob, key))
	if c.env.Minor() >= 37 { // Before, the Jobs of an earlier CronJob of the same name count too.
		jobs = slices.DeleteFunc(slices.Clone(jobs), func(j *batchv1.Job) bool { return !api.IsControlledBy(&j.ObjectMeta, cj.UID) })
	}
	c.env.Process.Compute(t, c.syncCost, int64(len(jobs)))
	p := &pass{Controller: c, t: t, cj: cj, status: cj.Status}
	p.cleanUp(jobs)
	p.now = c.env.Clock()
	next, failure := p.schedule(jobs)
	if p.changed {
		// If p.cj is newer than the informer's version by now, this conflicts, and the next sync decides again.
		written := api.Shallow(cj)
		written.Status = p.status
		if _, err := client.UpdateStatus(t, c.client, api.CronJobs, written); err != nil {
			return err
		}
	}
	if failure == nil && next != 0 {
		c.queue.Delay(key, scheduleWait, next)
	}
	return failure
}

// schedule starts the Job that is due and returns the time until the next one, 0 if there is none to wait for.
func (p *pass) schedule(jobs []*batchv1.Job) (next time.Duration, err error) {
	if err := p.updateActive(jobs); err != nil {
		return 0, err
	}
	if p.cj.DeletionTimestamp != nil {
		return 0, nil
	}
	if api.Deref(p.cj.Spec.Suspend, false) {
		p.env.Decide(p.cj, decision.Refuses, "Suspended", "is suspended", decision.Field(decision.Of(p.cj), "spec.suspend"))
		return 0, nil
	}
	schedule, err := Parse(&p.cj.Spec)
	if err != nil {
		p.warn("UnparseableSchedule", "unparseable schedule: %q : %s", p.cj.Spec.Schedule, err)
		return 0, nil
	}
	due, err := dueNow(p.cj, &p.status, schedule, p.now)
	if err != nil {
		p.warn("InvalidSchedule", "invalid schedule: %s : %s", p.cj.Spec.Schedule, err)
		return 0, nil
	}
	if !due.latest.IsZero() {
		if due.missed > manyMissed {
			manyStarts.Reach(p.env.Process)
			p.warn("TooManyMissedTimes", "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew")
			if p.givesUp {
				return 0, nil
			}
		}
		if p.mayStart(due.latest) {
			if started, err := p.start(due.latest); !started || err != nil {
				return 0, err
			}
		}
	}
	return untilNext(p.cj, &p.status, schedule, p.now), nil
}

// mayStart reports whether the Job of a scheduled time is still to be started, and may be beside those that run.
func (p *pass) mayStart(at time.Time) bool {
	if deadline := p.cj.Spec.StartingDeadlineSeconds; deadline != nil && at.Add(time.Duration(*deadline)*time.Second).Before(p.now) {
		p.env.Decide(p.cj, decision.Delays, "MissSchedule", "missed the deadline for starting a Job",
			decision.Field(decision.Of(p.cj), "spec.startingDeadlineSeconds"))
		p.warn("MissSchedule", "Missed scheduled time to start a job: %s", at.UTC().Format(time.RFC1123Z))
		return false
	}
	last := p.status.LastScheduleTime
	if p.isActiveName(jobName(p.cj, at)) || last != nil && last.Time.Equal(at) {
		return false
	}
	if p.cj.Spec.ConcurrencyPolicy == batchv1.ForbidConcurrent && len(p.status.Active) > 0 && !p.ignoresForbid {
		active := decision.Named(api.Jobs, p.cj.Namespace, p.status.Active[0].Name)
		p.env.Decide(p.cj, decision.Delays, "JobAlreadyActive", "starts no Job while the last one runs (concurrencyPolicy Forbid)",
			decision.Field(decision.Of(p.cj), "spec.concurrencyPolicy"), decision.Unready(active))
		p.tell("JobAlreadyActive", "Not starting job because prior execution is running and concurrency policy is Forbid")
		return false
	}
	return true
}

func (p *pass) isActiveName(name string) bool {
	for i := range p.status.Active {
		if p.status.Active[i].Name == name {
			return true
		}
	}
	return false
}

func (p *pass) isActive(uid types.UID) bool {
	for i := range p.status.Active {
		if p.status.Active[i].UID == uid {
			return true
		}
	}
	return false
}

// deactivate takes a Job out of status.active.
func (p *pass) deactivate(uid types.UID) {
	var left []corev1.ObjectReference
	for _, ref := range p.status.Active {
		if ref.UID != uid {
			left = append(left, ref)
		}
	}
	p.status.Active, p.changed = left, true
}

func (p *pass) warn(reason, format string, args ...any) {
	p.recorder.Eventf(p.cj, corev1.EventTypeWarning, reason, format, args...)
}

func (p *pass) tell(reason, format string, args ...any) {
	p.recorder.Eventf(p.cj, corev1.EventTypeNormal, reason, format, args...)
}
