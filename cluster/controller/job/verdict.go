package job

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// ending is how a Job ends, and why. It is announced by the condition FailureTarget or SuccessCriteriaMet, and final with Failed
// or Complete.
type ending struct {
	failed          bool
	reason, message string
}

func (e *ending) announcement() batchv1.JobConditionType {
	if e.failed {
		return batchv1.JobFailureTarget
	}
	return batchv1.JobSuccessCriteriaMet
}

func (e *ending) final() batchv1.JobConditionType {
	if e.failed {
		return batchv1.JobFailed
	}
	return batchv1.JobComplete
}

// completed ends a Job by its number of completions.
var completed = &ending{reason: batchv1.JobReasonCompletionsReached, message: "Reached expected number of succeeded pods"}

func failure(reason, message string) *ending {
	return &ending{failed: true, reason: reason, message: message}
}

// verdict returns how the Job ends, or nil. What was announced before stays true; then failures come before successes.
// Reaching the number of completions is not decided here, because pods may still be running then.
func (s *state) verdict() *ending {
	for _, announced := range []*ending{{}, {failed: true}} {
		if c := condition(s.status.Conditions, announced.announcement()); c != nil && c.Status == corev1.ConditionTrue {
			announced.reason, announced.message = c.Reason, c.Message
			return announced
		}
	}
	if message := s.policyFailure(); message != "" {
		return failure(batchv1.JobReasonPodFailurePolicy, message)
	}
	if s.failed > int(*s.job.Spec.BackoffLimit) || s.restartedTooOften() {
		return failure(batchv1.JobReasonBackoffLimitExceeded, "Job has reached the specified backoff limit")
	}
	if left, limited := untilDeadline(s.job, s.status.StartTime, s.now.Time); limited && left <= 0 {
		return failure(batchv1.JobReasonDeadlineExceeded, "Job was active longer than specified deadline")
	}
	if isIndexed(s.job) {
		return s.indexVerdict()
	}
	return nil
}

func (s *state) indexVerdict() *ending {
	completions, failed := int(*s.job.Spec.Completions), s.failedIndexes.count()
	switch limit := s.job.Spec.MaxFailedIndexes; {
	case limit != nil && failed > int(*limit):
		return failure(batchv1.JobReasonMaxFailedIndexesExceeded, "Job has exceeded the specified maximal number of failed indexes")
	case failed > 0 && failed+s.succeededIndexes.count() >= completions:
		return failure(batchv1.JobReasonFailedIndexes, "Job has failed indexes")
	}
	if rule, met := successRule(s.job.Spec.SuccessPolicy, completions, s.succeededIndexes); met {
		return &ending{reason: batchv1.JobReasonSuccessPolicy, message: fmt.Sprintf("Matched rules at index %d", rule)}
	}
	return nil
}

// policyFailure is the message of the first pod that makes the Job fail by its failure policy.
func (s *state) policyFailure() string {
	if s.job.Spec.PodFailurePolicy == nil {
		return ""
	}
	for _, p := range s.pods {
		if s.hasFailed(p) {
			if message := rule(s.job.Spec.PodFailurePolicy, p).message; message != "" {
				return message
			}
		}
	}
	return ""
}

// restartedTooOften reports whether containers that their kubelets restart have reached the back-off limit together.
func (s *state) restartedTooOften() bool {
	if s.job.Spec.Template.Spec.RestartPolicy != corev1.RestartPolicyOnFailure {
		return false
	}
	var restarts int32
	for _, p := range s.pods {
		if p.Status.Phase == corev1.PodRunning || p.Status.Phase == corev1.PodPending {
			for _, c := range p.Status.InitContainerStatuses {
				restarts += c.RestartCount
			}
			for _, c := range p.Status.ContainerStatuses {
				restarts += c.RestartCount
			}
		}
	}
	return restarts >= max(*s.job.Spec.BackoffLimit, 1)
}

// untilDeadline is what is left of activeDeadlineSeconds; false where that does not limit the Job now.
func untilDeadline(job *batchv1.Job, start *metav1.Time, now time.Time) (time.Duration, bool) {
	limit := job.Spec.ActiveDeadlineSeconds
	if limit == nil || start == nil || isSuspended(job) {
		return 0, false
	}
	return start.Add(time.Duration(*limit) * time.Second).Sub(now), true
}

// isComplete reports whether enough pods have succeeded and none is running. Without a number of completions one success is
// enough.
func (s *state) isComplete() bool {
	return s.succeeded >= int(api.Deref(s.job.Spec.Completions, 1)) && s.running == 0
}

// condition returns the condition of a type, or nil.
func condition(all []batchv1.JobCondition, t batchv1.JobConditionType) *batchv1.JobCondition {
	for i := range all {
		if all[i].Type == t {
			return &all[i]
		}
	}
	return nil
}

// withCondition returns the conditions with one set, and whether that changed anything. A condition that is false is not added.
func withCondition(all []batchv1.JobCondition, t batchv1.JobConditionType, status corev1.ConditionStatus, reason, message string, now metav1.Time) ([]batchv1.JobCondition, bool) {
	next := batchv1.JobCondition{Type: t, Status: status, Reason: reason, Message: message, LastProbeTime: now, LastTransitionTime: now}
	for i := range all {
		if old := &all[i]; old.Type == t {
			if old.Status == status && old.Reason == reason && old.Message == message {
				return all, false
			}
			return api.Replace(all, i, next), true
		}
	}
	if status == corev1.ConditionFalse {
		return all, false
	}
	return api.Append(all, next), true
}

// End returns the condition by which a Job has completed or failed for good, nil if it has not.
func End(j *batchv1.Job) *batchv1.JobCondition {
	for i := range j.Status.Conditions {
		c := &j.Status.Conditions[i]
		if (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue {
			return c
		}
	}
	return nil
}

func isFinished(j *batchv1.Job) bool { return End(j) != nil }
