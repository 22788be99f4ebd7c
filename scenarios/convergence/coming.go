package convergence

import (
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/reasons"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
)

// This file has what a run must not end before: leaks, and the first Job of a CronJob.

const codeStillToCome reports.Code = "still-to-come"

// leaks calls visit for each container that will reach its memory limit, or whose memory or files still change as described. It leaves out
// what comes after the container's own end, and the pods of CronJobs, which are judged by their Jobs.
func (t *Tracker) leaks(visit func(*health.Replica, runtime.Due)) {
	for _, pod := range api.Items[*corev1.Pod](t.cluster.Store().List(api.Pods, "", nil)) {
		p, node := t.health.Replica(pod), t.cluster.Kubelet(pod.Spec.NodeName)
		if p == nil || node == nil || p.Workload.Jobs != nil || pod.DeletionTimestamp != nil {
			continue
		}
		var all []runtime.Due
		node.Outlook(health.KubeletUID(pod), func(d runtime.Due) { all = append(all, d) })
		for _, d := range all {
			endsBefore := func(e runtime.Due) bool { return e.Container == d.Container && e.What == runtime.DueEnd && e.In < d.In }
			leaks := d.What == runtime.DueLimit || d.What == runtime.DueLastUsage && t.fills(pod, d.Container)
			if leaks && !slices.ContainsFunc(all, endsBefore) {
				visit(p, d)
			}
		}
	}
}

// fills reports whether a container's use of something else than CPU changes with time.
func (t *Tracker) fills(pod *corev1.Pod, container string) bool {
	return slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(c corev1.Container) bool {
		if c.Name != container {
			return false
		}
		image := *t.cluster.Container(pod, &c)
		image.CPU = nil
		return image.Settles() > 0
	})
}

// leaksAhead follows leaks up to the first death in their workload. From then on, the judge of restarts decides how long to wait.
func (t *Tracker) leaksAhead(a *judges.Agenda) {
	t.leaks(func(p *health.Replica, d runtime.Due) {
		if len(p.Workload.Series) == 0 {
			a.Add(a.Now.Add(d.In+reaction), "container %s of pod %s %s", d.Container, api.KeyOf(p.Pod), d.What)
		}
	})
}

// UnreachedLimits returns an undecided finding for each workload with a container that would reach its memory limit after the run's end.
func (t *Tracker) UnreachedLimits(tolerated *Tolerated) (findings []reports.Finding) {
	reported := map[*health.Workload]bool{}
	t.leaks(func(p *health.Replica, d runtime.Due) {
		if d.What != runtime.DueLimit || reported[p.Workload] || tolerated.Excuses(p.Pod) {
			return
		}
		reported[p.Workload] = true
		findings = append(findings, stillToCome(p.Pod, "MemoryLimit", fmt.Sprintf(
			"container %s reaches its memory limit %v after the run's end; set a longer spec.timeout",
			d.Container, d.In.Round(time.Second))))
	})
	return findings
}

// UntriedCronJobs returns an undecided finding for each CronJob that has had no Job, and would be due after the run's end.
func (t *Tracker) UntriedCronJobs(tolerated *Tolerated) (findings []reports.Finding) {
	now := t.simulation.Start().Add(t.simulation.Now().Duration())
	for _, w := range t.cronJobs().CronJobs {
		c := w.Object.(*batchv1.CronJob)
		schedule, err := cronjob.Parse(&c.Spec)
		if err != nil || api.Deref(c.Spec.Suspend, false) || w.Jobs.Started > 0 || w.Jobs.HadOtherTemplate {
			continue
		}
		if next := schedule.Next(now); !next.IsZero() && !tolerated.Excuses(c) {
			findings = append(findings, stillToCome(c, "NotDue", fmt.Sprintf(
				"it is first due %v after the run's end; try it with the step kubectl: create job trial -n %s --from=cronjob/%s",
				next.Sub(now).Round(time.Second), c.Namespace, c.Name)))
		}
	}
	return findings
}

func stillToCome(o api.Object, reason reports.Reason, text string) reports.Finding {
	f := reasons.Finding(codeStillToCome, o, reasons.New(reason, text))
	f.Undecided = true
	return f
}
