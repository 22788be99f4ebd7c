package rewind

import (
	"slices"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const suspendField = "spec.suspend"

func hasCondition(job *batchv1.Job, t batchv1.JobConditionType) bool {
	return slices.ContainsFunc(job.Status.Conditions, func(c batchv1.JobCondition) bool {
		return c.Type == t && c.Status == corev1.ConditionTrue
	})
}

// undoJob corrects only the count of indexes: the controller first lists any other pod that has ended, and counts it in a second write.
func (r *rewinder) undoJob(job *batchv1.Job, t *track) {
	s := &job.Status
	if suspended := hasCondition(job, batchv1.JobSuspended); t.edit.mayChange(suspendField) {
		t.edit.undone(suspendField, suspended != api.Deref(job.Spec.Suspend, false))
		job.Spec.Suspend = &suspended
	}
	s.Conditions = slices.DeleteFunc(s.Conditions, func(c batchv1.JobCondition) bool { return r.isLate(c.LastTransitionTime) })
	if !hasCondition(job, batchv1.JobComplete) {
		s.CompletionTime = nil
	}
	if s.StartTime != nil && r.isLate(*s.StartTime) {
		s.StartTime = nil
	}
	for _, pod := range r.activePods(job) {
		if u, is := s.UncountedTerminatedPods, func(uid types.UID) bool { return uid == pod.UID }; u != nil {
			u.Succeeded, u.Failed = slices.DeleteFunc(u.Succeeded, is), slices.DeleteFunc(u.Failed, is)
		}
		if index, err := strconv.Atoi(pod.Annotations[batchv1.JobCompletionIndexAnnotation]); err == nil {
			if rest := withoutIndex(s.CompletedIndexes, index); rest != s.CompletedIndexes {
				s.CompletedIndexes, s.Succeeded = rest, s.Succeeded-1
			}
		}
	}
}

// withoutIndex removes a number from a list such as 1,3-5.
func withoutIndex(list string, index int) string {
	var rest []string
	add := func(first, last int) {
		if first == last {
			rest = append(rest, strconv.Itoa(first))
		} else if first < last {
			rest = append(rest, strconv.Itoa(first)+"-"+strconv.Itoa(last))
		}
	}
	for interval := range strings.SplitSeq(list, ",") {
		ends := strings.Split(interval, "-")
		first, err := strconv.Atoi(ends[0])
		if last, _ := strconv.Atoi(ends[len(ends)-1]); err != nil || index < first || index > last {
			rest = append(rest, interval)
		} else {
			add(first, index-1)
			add(index+1, last)
		}
	}
	return strings.Join(rest, ",")
}

func (r *rewinder) undoCronJob(c *batchv1.CronJob, t *track) {
	if t.edit.names(suspendField) {
		c.Spec.Suspend = new(!api.Deref(c.Spec.Suspend, false))
		t.edit.undone(suspendField, true)
	}
	s := &c.Status
	if s.LastScheduleTime != nil && r.isLate(*s.LastScheduleTime) {
		s.LastScheduleTime = nil
	}
	if s.LastSuccessfulTime != nil && r.isLate(*s.LastSuccessfulTime) {
		s.LastSuccessfulTime = nil
	}
	s.Active = nil
	for _, job := range ownedBy[*batchv1.Job](r, c) {
		if !hasCondition(job, batchv1.JobComplete) && !hasCondition(job, batchv1.JobFailed) {
			s.Active = append(s.Active, corev1.ObjectReference{
				APIVersion: api.Jobs.APIVersion(), Kind: api.Jobs.Kind, Namespace: job.Namespace, Name: job.Name, UID: job.UID,
			})
		}
	}
}
