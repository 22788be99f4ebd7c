package ttlafterfinished

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/controller/job"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Pool is the argument for the number of workers.
var Pool = controller.Pool{Argument: "concurrent-ttl-after-finished-syncs", Default: 5, Of: "finished Jobs"}

var ttlWait = sim.TimerWait("the time for which a finished Job stays", "ttlSecondsAfterFinished")

// Controller is the TTL-after-finished controller.
type Controller struct {
	env    *controller.Env
	client *client.Client
	queue  *client.WorkQueue[string]
	jobs   *client.Informer
	cost   host.Op
}

// New returns a controller that has not been started.
func New() controller.Controller { return &Controller{} }

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env = env
	c.client = env.NewClient("ttl-after-finished-controller")
	c.queue = client.NewWorkQueue[string](env.Process, "ttl_jobs_to_delete", client.QueueConfig{})
	c.cost = env.Process.Op("kcm.ttlafterfinished.sync")
	c.jobs = env.Informers.For(api.Jobs, client.Options{})
	changed := func(o api.Object) {
		if _, limited := expiry(o.(*batchv1.Job)); limited {
			c.queue.Add(api.KeyOf(o))
		}
	}
	c.jobs.OnEvent(client.Handler{Add: changed, Update: func(_, cur api.Object) { changed(cur) }})
	loop := controller.Workers[string]{Name: "ttl-after-finished", Queue: c.queue, Sync: c.sync}
	loop.RunPool(env, Pool, env.Synced(c.jobs))
}

func (c *Controller) sync(t *sim.Task, key string) error {
	c.env.Process.Compute(t, c.cost, 1)
	found, ok := c.jobs.Get(api.SplitKey(key))
	if !ok || !c.hasExpired(key, found.(*batchv1.Job)) {
		return nil
	}
	// The cached Job may be outdated: its TTL may have been extended.
	fresh, err := client.Get[*batchv1.Job](t, c.client, api.Jobs, found.GetNamespace(), found.GetName())
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return err
	case !c.hasExpired(key, fresh):
		return nil
	}
	c.env.Decide(fresh, decision.Acts, "Expired", "was deleted, since its time to live had passed",
		decision.Field(decision.Of(fresh), "spec.ttlSecondsAfterFinished"))
	return client.Delete(t, c.client, api.Jobs, fresh.Namespace, fresh.Name, &metav1.DeleteOptions{
		PropagationPolicy: new(metav1.DeletePropagationForeground), Preconditions: &metav1.Preconditions{UID: &fresh.UID},
	})
}

// hasExpired reports whether a Job's TTL has passed. If not, it queues the Job again for that time.
func (c *Controller) hasExpired(key string, j *batchv1.Job) bool {
	end, limited := expiry(j)
	if !limited {
		return false
	}
	left := end.Sub(c.env.Clock())
	if left > 0 {
		c.queue.Delay(key, ttlWait, left)
	}
	return left <= 0
}

// Outlook implements outlook.Component.
func (c *Controller) Outlook(visit func(outlook.Due)) {
	for _, j := range api.Items[*batchv1.Job](c.jobs.List("", nil)) {
		Outlook(j, c.env.Clock(), visit)
	}
}

// Outlook calls visit if a Job has finished and has a TTL.
func Outlook(j *batchv1.Job, now time.Time, visit func(outlook.Due)) {
	if end, limited := expiry(j); limited {
		what := fmt.Sprintf("job %s is deleted %d s after its end", api.KeyOf(j), *j.Spec.TTLSecondsAfterFinished)
		visit(outlook.Due{In: end.Sub(now), Resource: api.Jobs, Key: api.KeyOf(j), What: what})
	}
}

// expiry returns the time at which a finished Job is to be deleted. It returns false for Jobs without a TTL or that have not
// finished.
func expiry(j *batchv1.Job) (time.Time, bool) {
	end := job.End(j)
	if j.DeletionTimestamp != nil || j.Spec.TTLSecondsAfterFinished == nil || end == nil {
		return time.Time{}, false
	}
	return end.LastTransitionTime.Add(time.Duration(*j.Spec.TTLSecondsAfterFinished) * time.Second), true
}
