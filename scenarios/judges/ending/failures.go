package ending

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

const codeStillToCome reports.Code = "still-to-come"

// failure is something that is due for a pod or one of its containers, and is not known to be harmless.
type failure struct {
	outlook.Due
	reason reports.Reason
}

func (f failure) subject() string {
	if f.Container == "" {
		return "the pod"
	}
	return "container " + f.Container
}

// eachFailure calls visit for each failure that is due before its container or its pod ends.
func (r *Rule) eachFailure(visit func(*health.Replica, failure)) {
	schedules := r.state.CronJobs()
	for _, pod := range api.Items[*corev1.Pod](r.cluster.Store().List(api.Pods, "", nil)) {
		p, node := r.health.Replica(pod), r.cluster.Kubelet(pod.Spec.NodeName)
		if p == nil || node == nil || pod.DeletionTimestamp != nil {
			continue
		}
		// The pods of a CronJob come and go for ever. Only those count by which it is judged.
		if w := p.Workload; w.Jobs != nil && (!w.Jobs.Has(pod) || !schedules.Awaits(w.Jobs) || !slices.Contains(schedules.CronJobs, w) ||
			r.state.TimeOf(pod.CreationTimestamp.Time) > r.inDoubtUntil(w)) {
			continue
		}
		scheduled := outlookOf(node, pod)
		all := []failure{
			{outlook.Due{In: r.evictionIn(p), What: "is evicted for a taint"}, "TaintEviction"},
			{outlook.Due{In: r.deadlineIn(pod), What: "is stopped by activeDeadlineSeconds"}, "Deadline"},
		}
		all = slices.DeleteFunc(all, func(f failure) bool { return f.In <= 0 })
		for _, d := range scheduled {
			all = append(all, failure{d, r.failureReason(pod, d)})
		}
		for _, f := range all {
			if f.reason != "" && !endsBefore(scheduled, f.Container, f.In) && !finishesBefore(pod, scheduled, f.In) {
				visit(p, f)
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

// failureReason returns "" for what is known to be harmless. Anything else that a node has scheduled counts as a failure.
func (r *Rule) failureReason(pod *corev1.Pod, d outlook.Due) reports.Reason {
	var image runtime.Image
	isBuilt := false // How a built program will answer its probes is not known.
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Name == d.Container {
			image, isBuilt = *r.cluster.Container(pod, &c), r.cluster.Containers().ControllerOf(c.Image) != ""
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

// failuresAhead follows failures up to the first death in their workload. From then on, the judge of restarts decides how long to wait.
func (r *Rule) failuresAhead(a *judges.Agenda) {
	r.eachFailure(func(p *health.Replica, f failure) {
		if len(p.Workload.Series) > 0 {
			return
		}
		subject := "pod " + api.KeyOf(p.Pod)
		if f.Container != "" {
			subject = f.subject() + " of " + subject
		}
		a.Add(a.Now.Add(f.In+desired.Reaction), "%s %s", subject, f.What)
	})
}

// deadlineIn returns how long a pod may still run by its own activeDeadlineSeconds and that of its Job. It returns 0 if there is none.
func (r *Rule) deadlineIn(pod *corev1.Pod) (first time.Duration) {
	if pod.Status.Phase != corev1.PodRunning {
		return 0
	}
	first, _ = r.ownDeadline(pod)
	if job, ok := health.ControllerOf(r.cluster.Store(), pod).(*batchv1.Job); ok {
		if left, limited := r.timers().deadlines[api.KeyOf(job)]; limited {
			first = min(cmp.Or(first, left), left)
		}
	}
	return first
}

// evictionIn returns how long a pod still tolerates the taints of its node. It returns 0 if that has no end, and for a pod that may have
// replaced an evicted one: the run has then seen what happens.
func (r *Rule) evictionIn(p *health.Replica) time.Duration {
	pod := p.Pod
	stay, leaves := r.toleration(pod)
	if !leaves || api.IsPodTerminal(pod) {
		return 0
	}
	tainted, owner := r.tainted[pod.Spec.NodeName], cmp.Or(p.Workload.Object, api.Object(pod))
	if r.state.TimeOf(pod.CreationTimestamp.Time) >= max(tainted, r.state.TimeOf(owner.GetCreationTimestamp().Time)).Add(stay) {
		return 0
	}
	return r.timers().evictions[api.KeyOf(pod)]
}

// StillToCome returns undecided findings for what would come after the run's end, and could change its verdict. leaks are the containers
// that requests go on filling. triedCronJobs says that the steps have tried each CronJob that is to be judged.
func (r *Rule) StillToCome(tolerated *judges.Tolerated, leaks []requests.Leak, triedCronJobs bool) []reports.Finding {
	findings := r.lateFailures(tolerated, leaks)
	if !triedCronJobs {
		findings = append(findings, r.untriedCronJobs(tolerated)...)
	}
	if len(findings) == 0 {
		return r.lateTimers(tolerated)
	}
	return findings
}

// lateFailures returns an undecided finding for each workload with a pod or a container that would fail after the run's end.
func (r *Rule) lateFailures(tolerated *judges.Tolerated, leaks []requests.Leak) (findings []reports.Finding) {
	reported := map[*health.Workload]bool{}
	report := func(p *health.Replica, reason reports.Reason, format string, args ...any) {
		if p != nil && !reported[p.Workload] && !tolerated.Excuses(p.Pod) {
			reported[p.Workload] = true
			findings = append(findings, stillToCome(p.Pod, reason, fmt.Sprintf(format, args...)))
		}
	}
	r.eachFailure(func(p *health.Replica, f failure) {
		if reported[p.Workload] {
			return
		}
		switch f.What {
		case runtime.DueEnd:
			f.What = "crashes"
		case runtime.DueLastUsage:
			s := r.firstShortage(p.Pod, f.Container)
			if f.reason, f.What, f.In = s.reason, s.what, s.in; f.In == 0 {
				return
			}
		}
		report(p, f.reason, "%s %s %v after the run's end; set a longer spec.timeout", f.subject(), f.What, f.In.Round(time.Second))
	})
	for _, l := range leaks {
		if pod, exists := r.cluster.Store().Get(api.Pods, l.Pod); exists {
			report(r.health.Replica(pod.(*corev1.Pod)), "Leak",
				"container %s leaks memory with each request, and step %s sends requests without end; set its requests.for",
				l.Container, l.Client)
		}
	}
	return findings
}

func stillToCome(o api.Object, reason reports.Reason, text string) reports.Finding {
	f := judges.FindingOf(codeStillToCome, o, judges.NewCause(reason, text))
	f.Undecided = true
	return f
}
