package convergence

import (
	"math"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/sim"
)

// Foreseen returns the last time up to a limit at which something is due, and says what: a node has scheduled something for a container;
// a deadline passes; a pod no longer tolerates a taint; an autoscaler acts. It returns false if nothing is left.
func (t *Tracker) Foreseen(limit sim.Time) (at sim.Time, what string, ok bool) {
	a := &judges.Agenda{Now: t.simulation.Now(), Limit: limit}
	t.due(a, limit, limit)
	return a.Until, a.What, a.Until > 0
}

// due adds what is due up to a limit. The Jobs by which CronJobs are judged count beyond it if they began before the horizon, or in doubt.
func (t *Tracker) due(a *judges.Agenda, limit, horizon sim.Time) {
	schedules := t.cronJobs()
	for _, w := range schedules.CronJobs {
		if len(w.Replicas) == 0 || !schedules.Awaits(w.Jobs) {
			continue
		}
		last := max(horizon, t.inDoubtUntil(w))
		for _, p := range w.Replicas {
			if w.Jobs.Has(p.Pod) && t.time(p.Pod.CreationTimestamp.Time) <= last {
				t.containersAhead(p, a)
			}
		}
	}
	a.UpTo(limit, t.objectsAhead)
}

func (t *Tracker) objectsAhead(a *judges.Agenda) {
	for _, o := range t.cluster.Store().List(api.Pods, "", nil) {
		pod := o.(*corev1.Pod)
		p := t.health.Replica(pod)
		if p == nil || pod.Status.StartTime == nil {
			continue
		}
		// The pods of a CronJob come and go for ever, but only so many can have been evicted by the last step.
		if p.Workload.Jobs == nil || pod.DeletionTimestamp != nil && t.time(pod.CreationTimestamp.Time) <= t.disturbed.Add(time.Second) {
			t.containersAhead(p, a)
		}
		if !t.worksOnSchedule(pod) {
			t.podAhead(pod, a)
			t.availabilityAhead(p, a)
		}
	}
	t.timersAhead(a)
	t.collectionAhead(a)
}

// Forever is a limit for Foreseen that excludes nothing.
const Forever = sim.Time(math.MaxInt64)

// reaction is how long nodes and controllers take to act on what is due.
const reaction = 30 * time.Second

// containersAhead asks a pod's node. Retries count only where a Job's policy limits them.
func (t *Tracker) containersAhead(p *health.Replica, a *judges.Agenda) {
	node := t.cluster.Kubelet(p.Pod.Spec.NodeName)
	if node == nil {
		return
	}
	_, isJob := p.Workload.Object.(*batchv1.Job)
	node.PodOutlook(health.KubeletUID(p.Pod), func(d outlook.Due) {
		at := a.Now.Add(d.In)
		if d.What == runtime.DueLastUsage && d.In <= 0 && p.Workload.Jobs == nil {
			t.usageChanged = max(t.usageChanged, at)
		}
		if d.AfterChange {
			at = t.lastChange().Add(d.In)
		}
		if at > a.Limit || at.Add(reaction) <= max(a.Now, a.Until) {
			return
		}
		if a.Limit == Forever && d.What == runtime.DueLastUsage && t.levelsOff(p.Pod, d.Container) {
			return
		}
		if d.AfterChange || isJob || p.Workload.Jobs != nil || !p.IsRetry(d.Container) {
			a.Watch(at.Add(reaction), "container %s of pod %s %s", d.Container, api.KeyOf(p.Pod), d.What)
		}
	})
}

// lastChange returns when a step or a fault last acted, or the cluster last made progress. Restarts that keep repeating are no progress.
func (t *Tracker) lastChange() sim.Time {
	changed := max(t.disturbed, t.health.Progress())
	if deaths := t.restarts(); deaths.KeepsDying() {
		return changed
	}
	return max(changed, t.lastSettled)
}

// availabilityAhead looks at a pod that has to stay ready for its workload's minReadySeconds.
func (t *Tracker) availabilityAhead(p *health.Replica, a *judges.Agenda) {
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
		ready := t.time(api.PodCondition(p.Pod, corev1.PodReady).LastTransitionTime.Time)
		a.Add(ready.Add(time.Duration(seconds)*time.Second+reaction), "pod %s has been ready for minReadySeconds", api.KeyOf(p.Pod))
	}
}

// podAhead looks at what the API says of a pod's end.
func (t *Tracker) podAhead(pod *corev1.Pod, a *judges.Agenda) {
	if pod.DeletionTimestamp != nil { // It lies in the future until the grace period is over.
		a.Add(t.time(pod.DeletionTimestamp.Time).Add(reaction), "the grace period of pod %s ends", api.KeyOf(pod))
	}
	if left, limited := t.ownDeadline(pod); limited {
		a.Add(a.Now.Add(left+reaction), "pod %s reaches its activeDeadlineSeconds", api.KeyOf(pod))
	}
	if evictions := t.timers().evictions; len(evictions) > 0 && pod.DeletionTimestamp == nil {
		if left, leaves := evictions[api.KeyOf(pod)]; leaves {
			a.Add(a.Now.Add(left+reaction), "pod %s no longer tolerates the taints of node %s", api.KeyOf(pod), pod.Spec.NodeName)
		}
	}
}

// ownDeadline returns how long a pod may still run by its activeDeadlineSeconds.
func (t *Tracker) ownDeadline(pod *corev1.Pod) (left time.Duration, limited bool) {
	limit := pod.Spec.ActiveDeadlineSeconds
	if limit == nil || pod.Status.StartTime == nil || t.isOfImport(pod) {
		return 0, false
	}
	return t.time(pod.Status.StartTime.Time).Add(time.Duration(*limit) * time.Second).Sub(t.simulation.Now()), true
}

// time converts a time of the API, which is cut to seconds.
func (t *Tracker) time(at time.Time) sim.Time {
	return sim.Time(at.Sub(t.simulation.Start())).Add(time.Second)
}
