package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// podReason explains a pod that is neither ready nor ended.
func (d *diagnosis) podReason(pod *corev1.Pod) judges.Cause {
	warning := d.lastWarning("Pod", pod)
	scheduled := api.PodCondition(pod, corev1.PodScheduled)
	switch {
	case pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != "":
		return judges.NewCausef(reports.Reason(pod.Status.Reason), "has failed: %s: %s", pod.Status.Reason, pod.Status.Message)
	case pod.DeletionTimestamp != nil:
		return judges.NewCause(reasonTerminating, "is being deleted and does not go"+withWarning(warning))
	case pod.Spec.NodeName == "":
		return d.pendingReason(pod, scheduled, warning)
	case api.IsPodReady(pod) && desired.UnfinishedResize(pod) != nil:
		return judges.NewCause(reports.Reason(desired.UnfinishedResize(pod).Type), resizeReason(desired.UnfinishedResize(pod)))
	}
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			if c := d.containerCause(pod, &statuses[i]); c.Found() {
				deaths := repeatedDeaths(d.tracker, pod, statuses[i].Name)
				byProbe := deaths != nil && (deaths.Last.Ending == runtime.EndedByLivenessProbe || deaths.Last.Ending == runtime.EndedByStartupProbe)
				if exit := lastExit(d.tracker.Cluster, pod, statuses[i].Name); exit != "" && c.Reason == reasonCrashLoop && !byProbe {
					return judges.NewCausef(c.Reason, "container %s ends again and again (CrashLoopBackOff)%s", statuses[i].Name, exit)
				}
				if deaths != nil && c.Reason == health.ReasonOf(deaths.Last) {
					return judges.NewCause(c.Reason, judges.DescribeDeath(deaths))
				}
				return judges.NewCause(c.Reason, c.Text+withWarning(warning))
			}
		}
	}
	for i := range pod.Status.ContainerStatuses { // Between two deaths, a container runs and may not become ready.
		if c := &pod.Status.ContainerStatuses[i]; !c.Ready && d.unreadyReason(pod, warning) == reasonCrashLoop {
			if deaths := repeatedDeaths(d.tracker, pod, c.Name); deaths != nil {
				return judges.NewCause(health.ReasonOf(deaths.Last), judges.DescribeDeath(deaths))
			}
		}
	}
	if c := api.PodCondition(pod, corev1.PodReady); c != nil && c.Message != "" && !warning.Found() {
		return judges.NewCause(d.unreadyReason(pod, warning), "is not ready: "+c.Message)
	}
	return judges.NewCause(d.unreadyReason(pod, warning), "is not ready"+withWarning(warning))
}

// pendingReason explains a pod without a node.
func (d *diagnosis) pendingReason(pod *corev1.Pod, scheduled *corev1.PodCondition, warning judges.Cause) judges.Cause {
	claim := refs.UnboundClaim(d.store, pod)
	var unbound judges.Cause
	if claim != nil {
		unbound = cmp.Or(d.missingDriver(claim), d.missingTopology(claim), d.lastWarning(api.PersistentVolumeClaims.Kind, claim))
	}
	claimWaitsForPod := unbound.Reason == "WaitForFirstConsumer" || unbound.Reason == "WaitForPodScheduled"
	switch {
	case unbound.Found() && !claimWaitsForPod:
		return judges.NewCausef("UnboundClaim", "waits for claim %s to be bound; %s", api.KeyOf(claim), unbound.Text)
	case !slices.Contains(d.tracker.Cluster.SchedulerNames(), pod.Spec.SchedulerName) &&
		len(d.tracker.Cluster.Containers().ControllerActivities()) > 0 && scheduled == nil:
		return judges.NewCausef("UnknownScheduler",
			"is not scheduled: no scheduler called %s, which its spec.schedulerName names, has answered", pod.Spec.SchedulerName)
	case !slices.Contains(d.tracker.Cluster.SchedulerNames(), pod.Spec.SchedulerName) &&
		len(d.tracker.Cluster.Containers().ControllerActivities()) == 0:
		return judges.NewCausef("UnknownScheduler",
			"is not scheduled: no scheduler called %s runs here, which its spec.schedulerName names", pod.Spec.SchedulerName)
	case scheduled != nil && scheduled.Message != "":
		text := "cannot be scheduled: " + whyNoNewNode(d.tracker, pod) + scheduled.Message + withWarning(d.missingTopologyOf(pod))
		return judges.NewCause(cmp.Or(reports.Reason(scheduled.Reason), corev1.PodReasonUnschedulable), text)
	case claim != nil:
		return judges.NewCausef("UnboundClaim", "waits for claim %s to be bound", api.KeyOf(claim))
	}
	return judges.NewCause("NotScheduled", "is not scheduled"+withWarning(warning))
}

// containerCause explains a container that does not run. A container alternates between failing and backing off; both states have
// the same reason, so that it does not depend on the moment at which the run ends.
func (d *diagnosis) containerCause(pod *corev1.Pod, c *corev1.ContainerStatus) judges.Cause {
	text := desired.ContainerReason(c)
	if text == "" {
		return judges.Cause{}
	}
	reason := reasonCrashLoop
	if waiting := c.State.Waiting; waiting != nil {
		reason = reports.Reason(waiting.Reason)
	}
	switch {
	case reason == "ErrImagePull":
		reason = "ImagePullBackOff"
	case reason == "CreateContainerConfigError":
		reason = cmp.Or(reasonMissing(refs.MissingVariables(d.store, pod)), reason)
	case reason != reasonCrashLoop:
	case endReason(c) == reasonOOMKilled:
		reason = reasonOOMKilled
	case pod.Spec.RestartPolicy == corev1.RestartPolicyNever:
		reason = "ContainerFailed"
	}
	return judges.NewCause(reason, text)
}

// endReason is the reason for a container that ends repeatedly.
func endReason(c *corev1.ContainerStatus) reports.Reason {
	if ended := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated); ended != nil && reports.Reason(ended.Reason) == reasonOOMKilled {
		return reasonOOMKilled
	}
	return reasonCrashLoop
}

// unreadyReason is the reason for a pod that has a node and no container that fails.
func (d *diagnosis) unreadyReason(pod *corev1.Pod, warning judges.Cause) reports.Reason {
	switch {
	case !d.tracker.IsUp(pod.Spec.NodeName):
		return "NodeDown"
	case pod.Status.Phase == corev1.PodPending:
		return cmp.Or(reasonMissing(refs.MissingFiles(d.store, pod)), warning.Reason, judges.NotReady)
	case warning.Reason == backOff:
		return reasonCrashLoop
	}
	return cmp.Or(warning.Reason, judges.NotReady)
}

// reasonMissing returns MissingSecret or MissingConfigMap, or "" if no object is missing.
func reasonMissing(o reports.Ref) reports.Reason {
	if o.Kind == "" {
		return ""
	}
	return reports.Reason("Missing" + o.Kind)
}

// whyNoNewNode returns a sentence with the autoscaler's reason for launching no node for a pod, or "".
func whyNoNewNode(t *desired.Tracker, pod *corev1.Pod) string {
	if a, ok := t.Cluster.Autoscaler().(interface{ IsDown() bool }); ok && a.IsDown() {
		return "No pod of " + t.Cluster.Topology().Autoscaler.Name + " runs, so it launches no node. "
	}
	if k, ok := t.Cluster.Autoscaler().(*karpenter.Controller); ok && k.WhyNoNode(pod) != "" {
		return "Karpenter launches no node: " + k.WhyNoNode(pod) + ". "
	}
	return ""
}

// resizeReason explains a pod whose resize has not ended.
func resizeReason(c *corev1.PodCondition) string {
	text := "its containers don't have the resources of its spec yet: " + string(c.Type)
	for _, part := range []string{c.Reason, c.Message} {
		if part != "" {
			text += ": " + part
		}
	}
	return text
}

// lastExit says why a container has ended last, if it runs a real controller.
func lastExit(c *cluster.Cluster, pod *corev1.Pod, container string) string {
	for _, s := range slices.Backward(c.Containers().ControllerStarts()) {
		if s.Pod != api.KeyOf(pod) || s.Container != container || s.Exit == nil {
			continue
		}
		if s.Exit.Failure != "" {
			return "; it " + s.Exit.Message
		}
		text := fmt.Sprintf("; it exited with code %d", s.Exit.Code)
		if s.Exit.Message != "" {
			text += ": " + s.Exit.Message
		}
		if strings.Contains(s.Exit.Message, "socket: operation not permitted") { //wording:allow It only adds advice.
			text += "; Fauxkube lets a controller open no socket, so switch its listeners off"
		}
		if advice := judges.MissingFile(pod, container, s.Exit.Message); advice != "" {
			text += "; " + advice
		}
		return text
	}
	return ""
}
