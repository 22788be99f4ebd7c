package job

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Pool is the argument for the number of workers.
var Pool = controller.Pool{Argument: "concurrent-job-syncs", Default: 5, Of: "Jobs"}

var (
	failureWait  = sim.TimerWait("the back-off after a failed pod of a Job", "")
	deadlineWait = sim.TimerWait("the deadline of a Job", "activeDeadlineSeconds")
)

const (
	// batchPeriod is how long changes of pods are collected before their Job is synced (SyncJobBatchPeriod).
	batchPeriod = time.Second
	// Retries of a failed sync are this far apart (DefaultJobApiBackOff, MaxJobApiBackOff).
	firstRetry   = time.Second
	longestRetry = time.Minute
)

// Controller is the Job controller.
type Controller struct {
	env        *controller.Env
	client     *client.Client
	recorder   *client.Recorder
	podControl controller.PodControl
	owned      controller.Owned
	queue      *client.WorkQueue[string]
	orphans    *client.WorkQueue[orphan]
	expected   *controller.Expectations
	written    *controller.Consistency
	syncCost   host.Op
	// Planted bugs.
	exceedsParallelism, forgetsOrphans, finishesEarly bool

	jobInformer, podInformer *client.Informer

	pauses map[string]pause
	// Of each Job, by key: the failures of its pods, and the pods whose finalizer was removed and is still shown by the informer.
	failures map[string]failures
	removing map[string]uids
	// finished are the Jobs that this controller has finished and the informer still shows as running.
	finished map[types.UID]struct{}
}

// New returns a controller that has not been started.
func New() controller.Controller {
	return &Controller{failures: map[string]failures{}, pauses: map[string]pause{}, removing: map[string]uids{},
		finished: map[types.UID]struct{}{}}
}

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env = env
	c.exceedsParallelism, c.forgetsOrphans = env.Planted("job/exceeds-parallelism"), env.Planted("job/forgets-orphans")
	c.finishesEarly = env.Planted("job/finishes-early")
	c.client = env.NewClient("job-controller")
	c.recorder = env.Recorder(c.client, "job-controller")
	retries := client.QueueConfig{BaseDelay: firstRetry, MaxDelay: longestRetry, OverallQPSMilli: -1}
	c.queue = client.NewWorkQueue[string](env.Process, "job", retries)
	c.orphans = client.NewWorkQueue[orphan](env.Process, "job_orphan_pod", retries)
	c.expected = controller.NewExpectations(env.Process.Monotonic)
	c.podControl = controller.PodControl{Client: c.client, Recorder: c.recorder, Expected: c.expected, Wrote: c.wrotePod}
	c.syncCost = env.Process.Op("kcm.job.sync")
	c.jobInformer = env.Informers.For(api.Jobs, client.Options{})
	c.podInformer = env.Informers.For(api.Pods, client.Options{})
	c.owned = controller.Owned{Owners: c.jobInformer, Queue: c.queue, Expected: c.expected, Delay: batchPeriod}
	c.written = controller.NewConsistency(env.Position)
	c.written.Off = env.Planted("job/stops-waiting")
	controller.AddPodIndices(c.podInformer)
	c.watch()
	synced := env.Synced(c.podInformer, c.jobInformer)
	jobs := controller.Workers[string]{Name: "job", Queue: c.queue, Sync: c.sync}
	jobs.RunPool(env, Pool, synced)
	orphans := controller.Workers[orphan]{Name: "job_orphan_pod", Queue: c.orphans, Sync: c.syncOrphan}
	orphans.RunPool(env, Pool, synced)
}

func (c *Controller) wrotePod(pod *corev1.Pod, ref *metav1.OwnerReference) {
	if ref != nil {
		c.written.WroteAt(api.Key(pod.Namespace, ref.Name), ref.UID, api.Pods, api.ParseRV(pod.ResourceVersion))
	}
}

func (c *Controller) sync(t *sim.Task, key string) error {
	if err := c.written.EnsureReady(key); err != nil {
		return err
	}
	found, ok := c.jobInformer.Get(api.SplitKey(key))
	if !ok {
		c.forget(key)
		return nil
	}
	job := found.(*batchv1.Job)
	if isManagedElsewhere(job) || c.isOver(key, job) {
		return nil
	}
	satisfied := c.expected.Satisfied(key)
	s, err := c.look(t, key, job)
	if err != nil {
		return err
	}
	s.end = s.verdict()
	c.recordDecision(s)
	var acting error
	changed := false
	if s.end != nil {
		acting = c.stop(t, s, satisfied)
	} else {
		c.recheckDeadline(key, s)
		if satisfied && job.DeletionTimestamp == nil {
			acting = c.manage(t, key, s)
		}
		switch {
		case s.isComplete():
			s.end = completed
		case satisfied && job.DeletionTimestamp == nil:
			changed = c.suspendOrResume(s)
		}
	}
	if err := c.track(t, s, s.setCounts() || changed); err != nil {
		return err
	}
	return acting
}

// isOver reports whether nothing is left to be done for a Job, and forgets what is known of it.
func (c *Controller) isOver(key string, job *batchv1.Job) bool {
	if isFinished(job) {
		delete(c.failures, key)
		delete(c.finished, job.UID)
		c.written.Clear(key, job.UID)
		return true
	}
	_, over := c.finished[job.UID]
	return over
}

// forget drops what is known of a Job that is gone.
func (c *Controller) forget(key string) {
	c.expected.Forget(key)
	c.written.Clear(key, "")
	delete(c.failures, key)
	delete(c.removing, key)
	delete(c.pauses, key)
}

// look finds the pods of a Job and counts them.
func (c *Controller) look(t *sim.Task, key string, job *batchv1.Job) (*state, error) {
	removing := uids{}
	for uid := range c.removing[key] { //sim:unordered builds another set
		removing[uid] = struct{}{}
	}
	pods := controller.PodsOf(c.podInformer, &job.ObjectMeta, api.Jobs.Kind, true)
	c.env.Process.Compute(t, c.syncCost, int64(len(pods)))
	claimer := &controller.Claimer{
		Client: c.client, Owner: job, Selector: api.Selector(job.Spec.Selector), Resource: api.Pods, Finalizer: batchv1.JobTrackingFinalizer,
		Wrote: func(o api.Object) {
			pod := o.(*corev1.Pod)
			c.wrotePod(pod, api.ControllerOf(&pod.ObjectMeta))
		},
	}
	pods, err := controller.Claim(t, claimer, pods)
	if err != nil {
		return nil, err
	}
	for i, p := range pods {
		if api.OwnerIndex(&p.ObjectMeta, job.UID) < 0 && !isTracked(p) { // It has just been adopted.
			pods[i] = api.Shallow(p)
			pods[i].Finalizers = api.Append(p.Finalizers, batchv1.JobTrackingFinalizer)
		}
	}
	return newState(job, pods, removing, c.failures[key], c.env.Now()), nil
}

// stop deletes the active pods of a Job that ends. If some are left, or the informer may not show all, the end has to wait.
func (c *Controller) stop(t *sim.Task, s *state, satisfied bool) error {
	deleted, err := c.deleteAll(t, s.job, s.active, func(p *corev1.Pod, done func(error)) { c.podControl.Delete(s.job, p.Name, done) })
	s.removed(deleted)
	if len(deleted) < len(s.active) || !satisfied {
		s.end = nil
	}
	return err
}

var pace = controller.Pace{Doing: "runs in groups", Field: "parallelism"}

// manage creates or deletes pods as planned.
func (c *Controller) manage(t *sim.Task, key string, s *state) error {
	plan := s.plan()
	if c.exceedsParallelism && plan.create > 0 && !isIndexed(s.job) {
		plan.create++
	}
	switch {
	case len(plan.remove) > 0:
		names := make([]string, len(plan.remove))
		for i, p := range plan.remove {
			names[i] = api.KeyOf(p)
		}
		c.expected.Expect(key, 0, names)
		deleted, err := c.deleteAll(t, s.job, plan.remove, func(p *corev1.Pod, done func(error)) { c.deleteUncounted(s.job, p, done) })
		s.removed(deleted)
		return err
	case plan.create > 0:
		c.endPause(key)
		if all := s.job.Spec.Completions; all != nil && *all > *s.job.Spec.Parallelism && s.failed == 0 {
			pace.TakeTurn(c.env.Process, s.job)
		}
		created, err := c.podControl.CreateAll(t, s.job, s.newPods(plan))
		s.running += int32(created)
		return err
	case plan.wait > 0:
		c.notePause(key, plan.wait)
		c.queue.Delay(key, failureWait, max(plan.wait, batchPeriod))
		if c.env.Minor() < 34 {
			// These versions report no active pods during a back-off. The API server refuses that status while a pod is ready, so that
			// ended pods keep their finalizers (kubernetes/kubernetes#139457).
			s.running = 0
		}
	}
	return nil
}

// deleteUncounted deletes a pod that the Job need not count.
func (c *Controller) deleteUncounted(job *batchv1.Job, p *corev1.Pod, done func(error)) {
	finish := func(err error) {
		if err != nil { // The informer will not show this deletion.
			c.expected.DeletionObserved(api.KeyOf(job), api.KeyOf(p))
		}
		done(err)
	}
	c.removeFinalizer(p, func(err error) {
		if err != nil {
			finish(err)
			return
		}
		c.podControl.Delete(job, p.Name, finish)
	})
}

// deleteAll deletes pods at the same time and returns those that are gone or going, and the first error.
func (c *Controller) deleteAll(t *sim.Task, job *batchv1.Job, pods []*corev1.Pod, remove func(*corev1.Pod, func(error))) (deleted []*corev1.Pod, first error) {
	_, first = controller.Parallel(t, len(pods), func(i int, done func(error)) {
		remove(pods[i], func(err error) {
			if err = ignoreNotFound(err); err == nil {
				deleted = append(deleted, pods[i])
			}
			done(err)
		})
	})
	return deleted, first
}

// suspendOrResume keeps the condition Suspended true to the spec, and reports whether it has changed. The clock of
// activeDeadlineSeconds starts anew when the Job resumes.
func (c *Controller) suspendOrResume(s *state) (changed bool) {
	set := func(status corev1.ConditionStatus, reason, message, event string, start *metav1.Time) {
		s.status.Conditions, changed = withCondition(s.status.Conditions, batchv1.JobSuspended, status, reason, message, s.now)
		if changed {
			c.recorder.Event(s.job, corev1.EventTypeNormal, event, message)
			s.status.StartTime = start
		}
	}
	if isSuspended(s.job) {
		set(corev1.ConditionTrue, "JobSuspended", "Job suspended", "Suspended", nil)
	} else {
		set(corev1.ConditionFalse, "JobResumed", "Job resumed", "Resumed", new(c.env.Now()))
	}
	return changed
}

// setCounts takes over the counts of pods and reports whether one has changed.
func (s *state) setCounts() bool {
	old := &s.status
	if old.Active == s.running && old.Ready != nil && *old.Ready == s.ready && old.Terminating != nil && *old.Terminating == s.terminating {
		return false
	}
	s.status.Active, s.status.Ready, s.status.Terminating = s.running, new(s.ready), new(s.terminating)
	return true
}

// recheckDeadline comes back when activeDeadlineSeconds are over.
func (c *Controller) recheckDeadline(key string, s *state) {
	if left, limited := untilDeadline(s.job, s.status.StartTime, c.env.Clock()); limited {
		c.queue.Delay(key, deadlineWait, left)
	}
}
