package diagnosis

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// This file tells what has only lacked time when a run has stopped early.

// lacksOnlyTime reports whether a pod is within the time that it may take to start or to stop, and nothing has gone wrong with it.
func lacksOnlyTime(t *desired.Tracker, pod *corev1.Pod) bool {
	if pod.DeletionTimestamp != nil {
		return isLeaving(t, pod) && t.IsUp(pod.Spec.NodeName)
	}
	awaitsVictims := pod.Spec.NodeName == "" && pod.Status.NominatedNodeName != "" && t.Age(pod) < desired.StartTime
	return isStarting(t, pod) || awaitsVictims
}

// isLeaving reports whether an object that is being deleted still has time to go. That of a pod counts from the end of its grace period.
func isLeaving(t *desired.Tracker, o api.Object) bool {
	deleted := o.GetDeletionTimestamp()
	return deleted != nil && t.Simulation.Now() < t.TimeOf(deleted.Time).Add(desired.StartTime)
}

// isUnderWay reports whether an object without broken pods is new, is leaving, or is a workload that only waits for its controller.
func (d *diagnosis) isUnderWay(r *api.Resource, o api.Object) bool {
	t := d.tracker
	if o.GetDeletionTimestamp() != nil {
		return isLeaving(t, o)
	}
	if t.Cluster.WebhookRefusal(o) != nil || d.hasWarning(r, o) {
		return false
	}
	switch o := o.(type) {
	case *batchv1.Job:
		return health.JobFailure(o) == nil && !api.Deref(o.Spec.Suspend, false) && (o.Status.Active > 0 || t.Age(o) < desired.StartTime)
	case *appsv1.Deployment:
		for _, c := range o.Status.Conditions {
			if c.Type == appsv1.DeploymentReplicaFailure || c.Type == appsv1.DeploymentProgressing && c.Status != corev1.ConditionTrue {
				return false
			}
		}
	}
	if r.HasPodTemplate() {
		return t.Simulation.Now().Sub(t.LastProgress()) < desired.StartTime
	}
	return t.Age(o) < desired.StartTime
}

func (d *diagnosis) hasWarning(r *api.Resource, o api.Object) bool {
	e := d.warnings[warningKey(r.Kind, o.GetNamespace(), o.GetName())]
	return e != nil && e.Type == corev1.EventTypeWarning
}

// transientNote returns a note about the objects of CronJobs that Diagnose leaves out because they still have time, if there are any.
func transientNote(t *desired.Tracker) []reports.Note {
	if !t.HasCronObjects() {
		return nil
	}
	var left []api.Object
	store := t.Cluster.Store()
	for _, r := range store.Resources() {
		for _, o := range store.List(r, "", nil) {
			if t.IsTransient(o) && !t.Desired(o) {
				left = append(left, o)
			}
		}
	}
	if len(left) == 0 {
		return nil
	}
	note := reports.Note{Kind: reports.Skipped, Code: "turnover-unjudged", Message: "not checked: " + judges.ObjectName(left[0])}
	for _, o := range left {
		note.Objects = append(note.Objects, refs.Of(o))
	}
	if len(left) > 1 {
		note.Message += fmt.Sprintf(" and %d more", len(left)-1)
	}
	note.Message += ", of a CronJob: the run ended during the time allowed for removal or provisioning"
	return []reports.Note{note}
}

// isStarting reports whether a pod has had little time to become ready, and nothing has gone wrong with it.
func isStarting(t *desired.Tracker, pod *corev1.Pod) bool {
	scheduled := api.PodCondition(pod, corev1.PodScheduled)
	failing := func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 || desired.ContainerReason(&c) != "" }
	return t.Age(pod) < desired.StartTime && pod.DeletionTimestamp == nil && pod.Status.Phase != corev1.PodFailed &&
		(scheduled == nil || scheduled.Status == corev1.ConditionTrue) &&
		!slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), failing)
}
