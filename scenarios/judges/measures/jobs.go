package measures

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// lineOfJob returns the line that counts a Job. It runs while a pod is ready, and from its pods' success until its condition says so.
func lineOfJob(job *batchv1.Job) int {
	s := &job.Status
	has := func(kind batchv1.JobConditionType) bool {
		return slices.ContainsFunc(s.Conditions, func(c batchv1.JobCondition) bool {
			return c.Type == kind && c.Status == corev1.ConditionTrue
		})
	}
	switch {
	case has(batchv1.JobComplete):
		return lineJobsDone
	case has(batchv1.JobFailed), has(batchv1.JobFailureTarget):
		return lineJobsFailed
	case api.Deref(s.Ready, 0) > 0, has(batchv1.JobSuccessCriteriaMet):
		return lineJobsRunning
	case s.UncountedTerminatedPods != nil && len(s.UncountedTerminatedPods.Succeeded) > 0:
		return lineJobsRunning
	}
	return lineJobsWaiting
}

// Jobs is Report for the batch Jobs. Those that have ended still count after their deletion. It returns nil if there was no Job.
func (h *History) Jobs(now, zero sim.Time) *reports.History {
	r := h.report(now, zero, lineJobsWaiting, lineCount)
	if !slices.ContainsFunc(r.Lines, func(l reports.Line) bool { return slices.Max(l.High) > 0 }) {
		return nil
	}
	return r
}
