package job

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
)

// watch turns changes of Jobs and pods into keys and into sightings of what was expected.
func (c *Controller) watch() {
	c.jobInformer.OnEvent(client.Handler{
		Add:    func(o api.Object) { c.queue.Add(api.KeyOf(o)) },
		Update: func(old, cur api.Object) { c.jobUpdated(old.(*batchv1.Job), cur.(*batchv1.Job)) },
		Delete: func(o api.Object) { c.jobDeleted(o.(*batchv1.Job)) },
	})
	c.podInformer.OnEvent(client.Handler{
		Add: func(o api.Object) {
			c.podSeen(o.(*corev1.Pod))
			c.owned.Added(o)
		},
		Update: func(old, cur api.Object) {
			c.podSeen(cur.(*corev1.Pod))
			c.owned.Updated(old, cur)
		},
		Delete: func(o api.Object) {
			c.removalSeen(o.(*corev1.Pod))
			c.owned.Deleted(o)
		},
	})
}

func (c *Controller) jobUpdated(old, cur *batchv1.Job) {
	key := api.KeyOf(cur)
	if old.UID != cur.UID { // Deleted and created anew between two looks.
		c.jobDeleted(old)
	}
	switch {
	case isFinished(cur):
		c.orphans.Add(orphansOf(cur)) // There should be none: a Job is finished when all its pods are counted.
		return
	case old.Generation == cur.Generation:
		c.queue.Delay(key, controller.BatchWait, batchPeriod)
	default:
		c.queue.Add(key)
	}
	before, now := old.Spec.ActiveDeadlineSeconds, cur.Spec.ActiveDeadlineSeconds
	if cur.Status.StartTime != nil && now != nil && (before == nil || *before != *now) {
		c.queue.Delay(key, deadlineWait, time.Duration(*now)*time.Second-c.env.Clock().Sub(cur.Status.StartTime.Time))
	}
}

func (c *Controller) jobDeleted(job *batchv1.Job) {
	key := api.KeyOf(job)
	c.written.Clear(key, job.UID)
	delete(c.finished, job.UID)
	delete(c.failures, key)
	if c.env.Minor() >= 35 { // Before, a new Job of the same name waits for the pods that this one expected.
		c.expected.Forget(key)
	}
	c.orphans.Add(orphansOf(job))
	c.queue.Add(key)
}

// podSeen looks at the finalizer of a pod: whether it is gone as expected, and whether anybody is left to remove it.
func (c *Controller) podSeen(pod *corev1.Pod) {
	switch {
	case !isTracked(pod):
		c.removalSeen(pod)
	case c.forgetsOrphans:
	case api.ControllerOf(&pod.ObjectMeta) == nil, pod.DeletionTimestamp != nil && !c.willBeCounted(pod):
		c.orphans.Add(orphan{namespace: pod.Namespace, name: pod.Name})
	}
}

// removalSeen notes that a pod is shown without its finalizer, or not at all.
func (c *Controller) removalSeen(pod *corev1.Pod) {
	if owner := c.owned.Owner(pod); owner != nil {
		delete(c.removing[api.KeyOf(owner)], pod.UID)
	}
}
