package convergence

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// This file has what a run must not end before: any harm that is due for a pod, and the first Job of a CronJob's template.

const codeStillToCome reports.Code = "still-to-come"

// harm is something that is due for a pod or one of its containers, and is not known to be harmless.
type harm struct {
	outlook.Due
	reason reports.Reason
}

func (h harm) subject() string {
	if h.Container == "" {
		return "the pod"
	}
	return "container " + h.Container
}

// troubles calls visit for each harm that is due before its container or its pod ends.
func (t *Tracker) troubles(visit func(*health.Replica, harm)) {
	schedules := t.cronJobs()
	for _, pod := range api.Items[*corev1.Pod](t.cluster.Store().List(api.Pods, "", nil)) {
		p, node := t.health.Replica(pod), t.cluster.Kubelet(pod.Spec.NodeName)
		if p == nil || node == nil || pod.DeletionTimestamp != nil {
			continue
		}
		// The pods of a CronJob come and go for ever. Only those count by which it is judged.
		if w := p.Workload; w.Jobs != nil && (!w.Jobs.Has(pod) || !schedules.Awaits(w.Jobs) || !slices.Contains(schedules.CronJobs, w) ||
			t.time(pod.CreationTimestamp.Time) > t.inDoubtUntil(w)) {
			continue
		}
		scheduled := outlookOf(node, pod)
		all := []harm{
			{outlook.Due{In: t.evictionIn(p), What: "is evicted for a taint"}, "TaintEviction"},
			{outlook.Due{In: t.deadlineIn(pod), What: "is stopped by activeDeadlineSeconds"}, "Deadline"},
		}
		all = slices.DeleteFunc(all, func(h harm) bool { return h.In <= 0 })
		for _, d := range scheduled {
			all = append(all, harm{d, t.harmOf(pod, d)})
		}
		for _, h := range all {
			if h.reason != "" && !endsBefore(scheduled, h.Container, h.In) && !finishesBefore(pod, scheduled, h.In) {
				visit(p, h)
			}
		}
	}
}

func outlookOf(node *kubelet.Node, pod *corev1.Pod) (all []outlook.Due) {
	node.PodOutlook(health.KubeletUID(pod), func(d outlook.Due) { all = append(all, d) })
	return all
}

// endsBefore reports whether a container exits, or is killed at its limit, before some time has passed.
func endsBefore(scheduled []outlook.Due, container string, in time.Duration) bool {
	return slices.ContainsFunc(scheduled, func(d outlook.Due) bool {
		return d.Container == container && (d.What == runtime.DueEnd || d.What == runtime.DueLimit) && d.In < in
	})
}

// finishesBefore reports whether all containers of a pod have ended for good before some time has passed.
func finishesBefore(pod *corev1.Pod, scheduled []outlook.Due, in time.Duration) bool {
	goesOn := func(c corev1.ContainerStatus) bool {
		return c.State.Terminated == nil && !endsBefore(scheduled, c.Name, in)
	}
	all := pod.Status.ContainerStatuses
	return pod.Spec.RestartPolicy != corev1.RestartPolicyAlways && len(all) > 0 && !slices.ContainsFunc(all, goesOn)
}

// harmOf returns "" for what is known to be harmless. Anything else that a node has scheduled counts as harm.
func (t *Tracker) harmOf(pod *corev1.Pod, d outlook.Due) reports.Reason {
	var image runtime.Image
	isBuilt := false // How a built program will answer its probes is not known.
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Name == d.Container {
			image, isBuilt = *t.cluster.Container(pod, &c), t.cluster.Containers().ControllerOf(c.Image) != ""
		}
	}
	isReady := func(c corev1.ContainerStatus) bool { return c.Name == d.Container && c.Ready }
	switch d.What {
	case runtime.DueLimit:
		return "MemoryLimit"
	case runtime.DueEnd:
		if (image.ExitCode != 0 || image.OOMKilled) && !image.Observed {
			return "Crash"
		}
	case runtime.DueLastUsage:
		if image.CPU = nil; image.Settles() > 0 {
			return "Growth"
		}
	default: // The run already waits for containers that are not ready, and for the effects of the last change.
		statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
		if d.In > 0 && !d.AfterChange && !isBuilt && slices.ContainsFunc(statuses, isReady) {
			return "Scheduled"
		}
	}
	return ""
}

// troublesAhead follows troubles up to the first death in their workload. From then on, the judge of restarts decides how long to wait.
func (t *Tracker) troublesAhead(a *judges.Agenda) {
	t.troubles(func(p *health.Replica, h harm) {
		if len(p.Workload.Series) > 0 {
			return
		}
		subject := "pod " + api.KeyOf(p.Pod)
		if h.Container != "" {
			subject = h.subject() + " of " + subject
		}
		a.Add(a.Now.Add(h.In+reaction), "%s %s", subject, h.What)
	})
}

// deadlineIn returns how long a pod may still run by its own activeDeadlineSeconds and that of its Job. It returns 0 if there is none.
func (t *Tracker) deadlineIn(pod *corev1.Pod) (first time.Duration) {
	if pod.Status.Phase != corev1.PodRunning {
		return 0
	}
	first, _ = t.ownDeadline(pod)
	if job, ok := health.ControllerOf(t.cluster.Store(), pod).(*batchv1.Job); ok {
		if left, limited := t.timers().deadlines[api.KeyOf(job)]; limited {
			first = min(cmp.Or(first, left), left)
		}
	}
	return first
}

// evictionIn returns how long a pod still tolerates the taints of its node. It returns 0 if that has no end, and for a pod that may have
// replaced an evicted one: the run has then seen what happens.
func (t *Tracker) evictionIn(p *health.Replica) time.Duration {
	pod := p.Pod
	stay, leaves := t.toleration(pod)
	if !leaves || api.IsPodTerminal(pod) {
		return 0
	}
	tainted, owner := t.tainted[pod.Spec.NodeName], cmp.Or(p.Workload.Object, api.Object(pod))
	if t.time(pod.CreationTimestamp.Time) >= max(tainted, t.time(owner.GetCreationTimestamp().Time)).Add(stay) {
		return 0
	}
	return t.timers().evictions[api.KeyOf(pod)]
}

// UnseenDeaths returns an undecided finding for each workload with a pod or a container that would come to harm after the run's end.
func (t *Tracker) UnseenDeaths(tolerated *judges.Tolerated, leaks []requests.Leak) (findings []reports.Finding) {
	reported := map[*health.Workload]bool{}
	report := func(p *health.Replica, reason reports.Reason, format string, args ...any) {
		if p != nil && !reported[p.Workload] && !tolerated.Excuses(p.Pod) {
			reported[p.Workload] = true
			findings = append(findings, stillToCome(p.Pod, reason, fmt.Sprintf(format, args...)))
		}
	}
	t.troubles(func(p *health.Replica, h harm) {
		if reported[p.Workload] {
			return
		}
		switch h.What {
		case runtime.DueEnd:
			h.What = "crashes"
		case runtime.DueLastUsage:
			s := t.firstShortage(p.Pod, h.Container)
			if h.reason, h.What, h.In = s.reason, s.what, s.in; h.In == 0 {
				return
			}
		}
		report(p, h.reason, "%s %s %v after the run's end; set a longer spec.timeout", h.subject(), h.What, h.In.Round(time.Second))
	})
	for _, l := range leaks {
		if pod, exists := t.cluster.Store().Get(api.Pods, l.Pod); exists {
			report(t.health.Replica(pod.(*corev1.Pod)), "Leak",
				"container %s leaks memory with each request, and step %s sends requests without end; set its requests.for",
				l.Container, l.Client)
		}
	}
	return findings
}

// UntriedCronJobs returns an undecided finding for each CronJob that would be due after the run's end, and whose template has had no Job,
// has only had an attempt that failed, or has since lost something that it needs.
func (t *Tracker) UntriedCronJobs(tolerated *judges.Tolerated) (findings []reports.Finding) {
	now := t.simulation.Start().Add(t.simulation.Now().Duration())
	for _, w := range t.cronJobs().CronJobs {
		c := w.Object.(*batchv1.CronJob)
		schedule, err := cronjob.Parse(&c.Spec)
		if err != nil || api.Deref(c.Spec.Suspend, false) {
			continue
		}
		if jobs := w.Jobs; jobs.Completed+jobs.Failed == 0 && jobs.FailedAttempts == 1 && !tolerated.Excuses(c) {
			const message = "the only attempt of its Job has failed, and the next would end after the run; set a longer spec.timeout"
			findings = append(findings, stillToCome(c, "AttemptFailed", message))
			continue
		}
		lost := t.lostNeed(c)
		if w.Jobs.Started > 0 && lost == "" {
			continue
		}
		if next := schedule.Next(now); !next.IsZero() && !tolerated.Excuses(c) {
			subject := "it is first"
			if w.Jobs.Started > 0 {
				subject = "its pods need " + lost + ", which is gone, and it is next"
			} else if w.Jobs.HadOtherTemplate {
				subject = "its new template is first"
			}
			findings = append(findings, stillToCome(c, "NotDue", fmt.Sprintf(
				"%s due %v after the run's end; try it with the step kubectl: create job trial -n %s --from=cronjob/%s",
				subject, next.Sub(now).Round(time.Second), c.Namespace, c.Name)))
		}
	}
	return findings
}

// lostNeed names the first missing object or key without which the pods of a CronJob do not start, or returns "".
func (t *Tracker) lostNeed(c *batchv1.CronJob) string {
	spec := api.PodSpecOf(c)
	needs := refs.NeededData(spec)
	if spec.ServiceAccountName != "" {
		needs = append(needs, refs.Data{Resource: api.ServiceAccounts, Name: spec.ServiceAccountName})
	}
	for i := range spec.Volumes {
		if claim := spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			needs = append(needs, refs.Data{Resource: api.PersistentVolumeClaims, Name: claim.ClaimName})
		}
	}
	for _, d := range needs {
		key := api.Key(c.Namespace, d.Name)
		o, exists := t.cluster.Store().Get(d.Resource, key)
		if !exists {
			return refs.Title(refs.To(d.Resource, key))
		}
		if i := slices.IndexFunc(d.Keys, func(key string) bool { return !hasDataKey(o, key) }); i >= 0 {
			return "the key " + d.Keys[i] + " of " + refs.Title(refs.Of(o))
		}
	}
	return ""
}

func hasDataKey(o api.Object, key string) (has bool) {
	switch o := o.(type) {
	case *corev1.Secret:
		_, has = o.Data[key]
	case *corev1.ConfigMap:
		if _, has = o.Data[key]; !has {
			_, has = o.BinaryData[key]
		}
	}
	return has
}

func stillToCome(o api.Object, reason reports.Reason, text string) reports.Finding {
	f := judges.FindingOf(codeStillToCome, o, judges.NewCause(reason, text))
	f.Undecided = true
	return f
}
