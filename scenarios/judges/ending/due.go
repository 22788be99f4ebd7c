package ending

import (
	"math"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// LastDue returns the last time up to a limit at which something is due, and says what: a node has scheduled something for a container;
// a deadline passes; a pod no longer tolerates a taint; an autoscaler acts. It returns false if nothing is left.
func (r *Rule) LastDue(limit sim.Time) (at sim.Time, what string, ok bool) {
	a := &judges.Agenda{Now: r.simulation.Now(), Limit: limit}
	r.due(a, limit, limit)
	return a.Until, a.What, a.Until > 0
}

// due adds what is due up to a limit. The Jobs by which CronJobs are judged count beyond it if they began before the horizon, or in doubt.
func (r *Rule) due(a *judges.Agenda, limit, horizon sim.Time) {
	schedules := r.state.CronJobs()
	for _, w := range schedules.CronJobs {
		if len(w.Replicas) == 0 || !schedules.Awaits(w.Jobs) {
			continue
		}
		last := max(horizon, r.inDoubtUntil(w))
		for _, p := range w.Replicas {
			if w.Jobs.Has(p.Pod) && r.state.TimeOf(p.Pod.CreationTimestamp.Time) <= last {
				r.containersAhead(p, a)
			}
		}
	}
	a.UpTo(limit, r.objectsAhead)
}

func (r *Rule) objectsAhead(a *judges.Agenda) {
	for _, o := range r.cluster.Store().List(api.Pods, "", nil) {
		pod := o.(*corev1.Pod)
		p := r.health.Replica(pod)
		if p == nil || pod.Status.StartTime == nil {
			continue
		}
		// The pods of a CronJob come and go for ever, but only so many can have been evicted by the last step.
		isOld := r.state.TimeOf(pod.CreationTimestamp.Time) <= r.state.LastDisturbance().Add(time.Second)
		if p.Workload.Jobs == nil || pod.DeletionTimestamp != nil && isOld {
			r.containersAhead(p, a)
		}
		if !r.state.WorksOnSchedule(pod) {
			r.podAhead(pod, a)
			r.availabilityAhead(p, a)
		}
	}
	r.timersAhead(a)
	r.collectionAhead(a)
}

// Forever is a limit for LastDue that excludes nothing.
const Forever = sim.Time(math.MaxInt64)

// containersAhead asks a pod's node. Retries count only where a Job's policy limits them.
func (r *Rule) containersAhead(p *health.Replica, a *judges.Agenda) {
	node := r.cluster.Kubelet(p.Pod.Spec.NodeName)
	if node == nil {
		return
	}
	_, isJob := p.Workload.Object.(*batchv1.Job)
	node.PodOutlook(health.KubeletUID(p.Pod), func(d outlook.Due) {
		at := a.Now.Add(d.In)
		if d.What == runtime.DueLastUsage && d.In <= 0 && p.Workload.Jobs == nil {
			r.usageChanged = max(r.usageChanged, at)
		}
		if d.AfterChange {
			at = r.lastChange().Add(d.In)
		}
		if at > a.Limit || at.Add(desired.Reaction) <= max(a.Now, a.Until) {
			return
		}
		if a.Limit == Forever && d.What == runtime.DueLastUsage && r.levelsOff(p.Pod, d.Container) {
			return
		}
		if d.AfterChange || isJob || p.Workload.Jobs != nil || !p.IsRetry(d.Container) {
			a.Watch(at.Add(desired.Reaction), "container %s of pod %s %s", d.Container, api.KeyOf(p.Pod), d.What)
		}
	})
}

// lastChange returns when a step or a fault last acted, or the cluster last made progress. Restarts that keep repeating are no progress.
func (r *Rule) lastChange() sim.Time {
	changed := max(r.state.LastDisturbance(), r.health.Progress())
	if deaths := r.state.Restarts(); deaths.KeepsDying() {
		return changed
	}
	return max(changed, r.state.LastConverged())
}

// availabilityAhead looks at a pod that has to stay ready for its workload's minReadySeconds.
func (r *Rule) availabilityAhead(p *health.Replica, a *judges.Agenda) {
	var seconds int32
	switch o := p.Workload.Object.(type) {
	case *appsv1.Deployment:
		seconds = o.Spec.MinReadySeconds
	case *api.Custom:
		seconds = rollouts.View(o).Spec.MinReadySeconds
	case *appsv1.ReplicaSet:
		seconds = o.Spec.MinReadySeconds
	case *appsv1.StatefulSet:
		seconds = o.Spec.MinReadySeconds
	case *appsv1.DaemonSet:
		seconds = o.Spec.MinReadySeconds
	}
	if seconds > 0 && p.Serves && len(p.Died) == 0 {
		ready := r.state.TimeOf(api.PodCondition(p.Pod, corev1.PodReady).LastTransitionTime.Time)
		a.Add(ready.Add(time.Duration(seconds)*time.Second+desired.Reaction), "pod %s has been ready for minReadySeconds", api.KeyOf(p.Pod))
	}
}

// podAhead looks at what the API says of a pod's end.
func (r *Rule) podAhead(pod *corev1.Pod, a *judges.Agenda) {
	if pod.DeletionTimestamp != nil { // It lies in the future until the grace period is over.
		a.Add(r.state.TimeOf(pod.DeletionTimestamp.Time).Add(desired.Reaction), "the grace period of pod %s ends", api.KeyOf(pod))
	}
	if left, limited := r.ownDeadline(pod); limited {
		a.Add(a.Now.Add(left+desired.Reaction), "pod %s reaches its activeDeadlineSeconds", api.KeyOf(pod))
	}
	if evictions := r.timers().evictions; len(evictions) > 0 && pod.DeletionTimestamp == nil {
		if left, leaves := evictions[api.KeyOf(pod)]; leaves {
			a.Add(a.Now.Add(left+desired.Reaction), "pod %s no longer tolerates the taints of node %s", api.KeyOf(pod), pod.Spec.NodeName)
		}
	}
}

// ownDeadline returns how long a pod may still run by its activeDeadlineSeconds.
func (r *Rule) ownDeadline(pod *corev1.Pod) (left time.Duration, limited bool) {
	limit := pod.Spec.ActiveDeadlineSeconds
	if limit == nil || pod.Status.StartTime == nil || r.state.IsImported(pod) {
		return 0, false
	}
	return r.state.TimeOf(pod.Status.StartTime.Time).Add(time.Duration(*limit) * time.Second).Sub(r.simulation.Now()), true
}

// collectionAhead looks at the objects that have just lost an owner.
func (r *Rule) collectionAhead(a *judges.Agenda) {
	if r.FindsOrphans {
		r.state.EachCollected(func(kind *api.Resource, o api.Object, until sim.Time) {
			a.Add(until, "the garbage collector removes %s %s", strings.ToLower(kind.Kind), api.KeyOf(o))
		})
	}
}
