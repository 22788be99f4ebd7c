package convergence

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/tainteviction"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// ahead is the last known thing that has not happened yet.
type ahead struct {
	now, limit sim.Time
	at         sim.Time
	what       string
}

// note takes something into account that is due later than all others so far, but not after the limit.
func (a *ahead) note(due sim.Time, format string, args ...any) {
	if due > max(a.at, a.now) && due <= a.limit {
		a.at, a.what = due, fmt.Sprintf(format, args...)
	}
}

// Foreseen returns the last time up to a limit at which something is due that images or objects describe, and says what: a container ends,
// or what it uses changes; a deadline passes; a pod no longer tolerates a taint; a finished Job is deleted. It returns false if
// nothing is left.
func (t *Tracker) Foreseen(limit sim.Time) (at sim.Time, what string, ok bool) {
	a := &ahead{now: t.simulation.Now(), limit: limit}
	for _, o := range t.cluster.Store().List(api.Pods, "", nil) {
		switch pod := o.(*corev1.Pod); {
		case api.IsPodTerminal(pod) || pod.Status.StartTime == nil:
		case t.worksOnSchedule(pod): // Such pods come and go for ever; Scheduled waits for some of them.
			t.firstFailureAhead(pod, a)
		default:
			t.containersAhead(pod, a)
			t.podAhead(pod, a)
		}
	}
	for _, o := range t.cluster.Store().List(api.Jobs, "", nil) {
		if !t.isOfImport(o) {
			t.jobAhead(o.(*batchv1.Job), a)
		}
	}
	t.failuresAhead(a)
	t.nodesAhead(a)
	t.scaledObjectsAhead(a)
	t.collectionAhead(a)
	return a.at, a.what, a.at > 0
}

// Forever is a limit for Foreseen that excludes nothing.
const Forever = sim.Time(math.MaxInt64)

// reaction is how long nodes and controllers take to act on what is due.
const reaction = 30 * time.Second

// containersAhead looks at the containers that run for the first time, and at those that the node kills again and again.
func (t *Tracker) containersAhead(pod *corev1.Pod, a *ahead) {
	t.eachRunning(pod, func(c *corev1.Container, status *corev1.ContainerStatus) {
		if cured, killed := t.killedBefore(pod, c, status); killed {
			a.note(min(cured, a.limit), "container %s of pod %s is killed again for lack of memory", c.Name, api.KeyOf(pod))
		}
		if status.RestartCount > 0 {
			return
		}
		image, began := t.cluster.Container(pod, c), t.time(status.State.Running.StartedAt.Time)
		if e, ok := foreseen(c, image); ok {
			a.note(began.Add(e.after+time.Second), "container %s of pod %s %s", c.Name, api.KeyOf(pod), e.why)
		}
		if settles := image.Settles(); settles > 0 {
			a.note(began.Add(settles+reaction), "container %s of pod %s uses more and less until %v after its start, as its image describes", c.Name, api.KeyOf(pod), settles)
		}
	})
}

// firstFailureAhead looks at the containers of a CronJob's pod that will fail, and have not yet.
func (t *Tracker) firstFailureAhead(pod *corev1.Pod, a *ahead) {
	t.eachRunning(pod, func(c *corev1.Container, status *corev1.ContainerStatus) {
		if e, ok := foreseenFailure(pod, c, t.cluster.Container(pod, c)); ok && status.RestartCount == 0 && !restarts(pod, c) {
			a.note(t.time(status.State.Running.StartedAt.Time).Add(e.after+reaction), "container %s of pod %s %s", c.Name, api.KeyOf(pod), e.why)
		}
	})
}

// podAhead looks at what the API says of a pod's end.
func (t *Tracker) podAhead(pod *corev1.Pod, a *ahead) {
	if pod.DeletionTimestamp != nil { // It lies in the future until the grace period is over.
		a.note(t.time(pod.DeletionTimestamp.Time).Add(reaction), "the grace period of pod %s ends", api.KeyOf(pod))
	}
	if limit := pod.Spec.ActiveDeadlineSeconds; limit != nil && !t.isOfImport(pod) {
		a.note(t.time(pod.Status.StartTime.Time).Add(time.Duration(*limit)*time.Second+reaction), "pod %s reaches its activeDeadlineSeconds", api.KeyOf(pod))
	}
	node, ok := t.cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
	if !ok || !t.up(pod.Spec.NodeName) { // A dead node is not ready, which is waited for anyway.
		return
	}
	if stay, leaves := tainteviction.LeavesAfter(node.(*corev1.Node), pod); leaves {
		since := max(t.tainted[pod.Spec.NodeName], t.time(pod.Status.StartTime.Time))
		a.note(since.Add(stay+reaction), "pod %s tolerates the taints of node %s only for %v", api.KeyOf(pod), pod.Spec.NodeName, stay)
	}
}

func (t *Tracker) jobAhead(job *batchv1.Job, a *ahead) {
	finished := api.Jobs.IsReady(job) || jobFailure(job) != nil
	if limit, began := job.Spec.ActiveDeadlineSeconds, job.Status.StartTime; limit != nil && began != nil && !finished {
		a.note(t.time(began.Time).Add(time.Duration(*limit)*time.Second+reaction), "job %s reaches its activeDeadlineSeconds", api.KeyOf(job))
	}
	if ttl, ended := job.Spec.TTLSecondsAfterFinished, job.Status.CompletionTime; ttl != nil && ended != nil {
		a.note(t.time(ended.Time).Add(time.Duration(*ttl)*time.Second+reaction), "job %s is deleted %d s after its end", api.KeyOf(job), *ttl)
	}
}

// time converts a time of the API, which is cut to seconds.
func (t *Tracker) time(at time.Time) sim.Time {
	return sim.Time(at.Sub(t.simulation.Start())).Add(time.Second)
}

// eachRunning calls f for the running containers of a pod, sidecars included.
func (t *Tracker) eachRunning(pod *corev1.Pod, f func(c *corev1.Container, status *corev1.ContainerStatus)) {
	for _, group := range []struct {
		specs    []corev1.Container
		statuses []corev1.ContainerStatus
	}{{pod.Spec.InitContainers, pod.Status.InitContainerStatuses}, {pod.Spec.Containers, pod.Status.ContainerStatuses}} {
		for i := range group.specs {
			for j := range group.statuses {
				if group.statuses[j].Name == group.specs[i].Name && group.statuses[j].State.Running != nil {
					f(&group.specs[i], &group.statuses[j])
				}
			}
		}
	}
}

// keepsEnding says which containers of a pod end again and again, however ready it is now, or "".
func (t *Tracker) keepsEnding(pod *corev1.Pod) cause {
	var all []string
	var reason reports.Reason
	t.eachRunning(pod, func(c *corev1.Container, status *corev1.ContainerStatus) {
		if e, ok := t.endsEachTime(pod, c); ok && status.RestartCount > 0 {
			all = append(all, fmt.Sprintf("container %s %s, again and again", c.Name, e.why))
			reason = cmp.Or(reason, endReason(status))
		} else if cured, killed := t.killedBefore(pod, c, status); killed && status.RestartCount > 1 && t.simulation.Now() < cured {
			where := "on its node"
			if !c.Resources.Limits.Memory().IsZero() {
				where += " or at its own limit"
			}
			all = append(all, fmt.Sprintf("container %s is killed again and again for lack of memory %s: %d times so far", c.Name, where, status.RestartCount))
			reason = cmp.Or(reason, reasonOOMKilled)
		}
	})
	return cause{reason, strings.Join(all, "; ")}
}

// endsEachTime returns how a container ends after each start, if that is a fault.
func (t *Tracker) endsEachTime(pod *corev1.Pod, c *corev1.Container) (end, bool) {
	image := t.cluster.Container(pod, c)
	if restarts(pod, c) {
		e, ok := foreseen(c, image)
		return e, ok && e.fault && e.after < forgetting
	}
	if t.turnover[pod.UID] == nil {
		return end{}, false
	}
	// The Job of a CronJob is not waited for, so it does not show that its container never succeeds.
	return foreseenFailure(pod, c, image)
}

// restarts reports whether a container is meant to run for ever.
func restarts(pod *corev1.Pod, c *corev1.Container) bool {
	if c.RestartPolicy != nil {
		return *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
	}
	return pod.Spec.RestartPolicy == corev1.RestartPolicyAlways
}
