package judges

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

const codeNotJudged reports.Code = "never-completed"

// CronJobsJudge judges a CronJob by the Jobs of its current template: one of them has to complete.
type CronJobsJudge struct {
	// CronJobs are the workloads to judge.
	CronJobs []*health.Workload
	// Start is the time of day at which the simulation began.
	Start time.Time
	// Disturbed is when a step or a fault last acted. A Job that was created before may have been lost because of that.
	Disturbed sim.Time
	// Excused reports whether a CronJob is accepted as unready, or is reported by others. Explain says why a pod is not ready. Only Report
	// calls them.
	Excused func(api.Object) bool
	Explain func(*corev1.Pod) string
}

// Observe does nothing: the record has what the judge needs.
func (CronJobsJudge) Observe(*cluster.Commit) {}

// Awaits reports whether the verdict on a CronJob depends on Jobs that have not finished.
func (j CronJobsJudge) Awaits(jobs *health.Jobs) bool {
	if jobs.Failed > 0 || jobs.Replaced > 1 && jobs.LostSince > j.Disturbed {
		return false
	}
	return jobs.Completed == 0 || jobs.CompletedSince < j.Disturbed || jobs.Replaced > 0
}

// startTime is how long it may take from a schedule until a node has something to do for the Job.
const startTime = time.Minute

// Pending waits for the next schedule of the CronJobs that have no Job to be judged by, or will replace it.
func (j CronJobsJudge) Pending(a *Agenda) {
	for _, w := range j.CronJobs {
		spec := &w.Object.(*batchv1.CronJob).Spec
		schedule, err := cronjob.Parse(spec)
		if err != nil || api.Deref(spec.Suspend, false) || !j.Awaits(w.Jobs) {
			continue
		}
		if w.Jobs.Started > 0 {
			a.Watch(w.Jobs.Progress.Add(startTime), "a Job of %s goes on", refs.Title(w.Ref))
		}
		next := schedule.Next(j.Start.Add(a.Now.Duration()))
		if !next.IsZero() && (w.Jobs.Active() == 0 || spec.ConcurrencyPolicy == batchv1.ReplaceConcurrent) {
			a.Add(sim.Time(next.Sub(j.Start)).Add(startTime/2), "%s is due", refs.Title(w.Ref))
		}
	}
}

// Report leaves Jobs that have failed, and CronJobs that never ran, to the judges of objects.
func (j CronJobsJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, w := range j.CronJobs {
		objects, jobs := []reports.Ref{w.Ref}, w.Jobs
		hasRun := jobs.Started > 0 || jobs.HadOtherTemplate
		if reason, message := j.problem(jobs); reason != "" {
			if !j.Excused(w.Object) {
				findings = append(findings, reports.Finding{Code: reports.CodeNotReady, Reason: reason, Objects: objects, Object: refs.Title(w.Ref), Message: message})
			}
		} else if hasRun && jobs.Completed+jobs.Failed == 0 {
			notes = append(notes, reports.Note{
				Kind: reports.Skipped, Code: codeNotJudged, Subject: w.Ref.String(), Objects: objects,
				Message: refs.Title(w.Ref) + ": not checked whether its Jobs can complete: none of its current template has by the run's end",
			})
		}
	}
	return findings, notes
}

func (j CronJobsJudge) problem(jobs *health.Jobs) (reports.Reason, string) {
	attempt := "container " + jobs.LastAttempt.Container + " " + health.Describe(jobs.LastAttempt)
	switch {
	case jobs.Replaced > 1:
		message := fmt.Sprintf("its last %d Jobs were replaced before they had completed; ", jobs.Replaced)
		switch pod := jobs.ReplacedPod; {
		case jobs.FailedAttempts > 0:
			message += attempt
		case pod == nil:
			message += "the last one had no pod"
		case api.IsPodReady(pod):
			message += "the last one was still running"
		default:
			message += "the last one's pod: " + j.Explain(pod)
		}
		return "JobsKeepBeingReplaced", message
	case jobs.Completed+jobs.Failed == 0 && jobs.FailedAttempts > 1:
		return health.ReasonOf(jobs.LastAttempt), fmt.Sprintf("none of its Jobs has completed: %s, again and again: %d times so far", attempt, jobs.FailedAttempts)
	}
	return "", ""
}
