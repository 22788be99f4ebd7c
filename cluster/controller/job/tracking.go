package job

import (
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
)

// mostNoted is how many pods the status notes at once, so that it stays below about 20 kB (MaxUncountedPods).
const mostNoted = 500

// track counts the pods that have ended, in the steps that the package describes, and writes the status if anything in it has
// changed. The Job is finished if it ends and nothing is left to be counted.
func (c *Controller) track(t *sim.Task, s *state, changed bool) error {
	changed = s.count() || changed
	release, noted, complete := s.note()
	changed = s.announce() || noted || changed
	endedAt := c.env.Now()
	if changed {
		if err := c.writeStatus(t, s); err != nil {
			return fmt.Errorf("tracking status: adding uncounted pods to status: %w", err)
		}
		c.failures[api.KeyOf(s.job)] = s.failures
	}
	failure := c.release(t, s, release)
	if c.finishesEarly && s.end != nil {
		clear(s.tracked)
		failure = nil
	}
	changed = s.count()
	if failure == nil && complete && s.finish(endedAt, c.env.Now()) {
		return c.finish(t, s)
	}
	if changed {
		if err := c.writeStatus(t, s); err != nil {
			return fmt.Errorf("tracking status: removing uncounted pods from status: %w", err)
		}
	}
	return failure
}

// note adds pods that have ended to the status. It returns those whose finalizer can go once that is written, whether the status
// has changed, and whether no pod had to be left for another time.
func (s *state) note() (release []*corev1.Pod, changed, complete bool) {
	noted := batchv1.UncountedTerminatedPods{
		Succeeded: slices.Clone(s.status.UncountedTerminatedPods.Succeeded), Failed: slices.Clone(s.status.UncountedTerminatedPods.Failed),
	}
	var indexes []int
	complete = true
	for _, p := range byIndex(s.pods) {
		if !s.tracked.has(p) || !s.isDone(p) {
			continue
		}
		release = append(release, p)
		switch s.outcome(p) {
		case corev1.PodSucceeded:
			if isIndexed(s.job) {
				indexes = append(indexes, indexOf(p))
			} else {
				noted.Succeeded = append(noted.Succeeded, p.UID)
			}
		case corev1.PodFailed:
			noted.Failed = append(noted.Failed, p.UID)
		default:
			continue
		}
		changed = true
		if len(indexes)+len(noted.Succeeded)+len(noted.Failed) >= mostNoted {
			complete = false
			break
		}
	}
	s.status.UncountedTerminatedPods = &noted
	if isIndexed(s.job) {
		changed = s.noteIndexes(indexes) || changed
	}
	return release, changed, complete
}

// outcome is as what a pod has to be noted; "" if it is noted already or does not count.
func (s *state) outcome(p *corev1.Pod) corev1.PodPhase {
	switch {
	case p.Status.Phase == corev1.PodSucceeded && !s.notedFailures.has(p):
		if s.notedSuccesses.has(p) || !s.hasValidIndex(p) || isIndexed(s.job) && s.countedIndexes.has(indexOf(p)) {
			return ""
		}
		return corev1.PodSucceeded
	case s.hasFailed(p) || s.end != nil && s.end.failed: // Whatever still runs when a Job fails has failed, too.
		if s.notedFailures.has(p) || !s.hasValidIndex(p) || !rule(s.job.Spec.PodFailurePolicy, p).counts() {
			return ""
		}
		return corev1.PodFailed
	}
	return ""
}

// isDone reports whether a pod need not be kept by its finalizer once it is noted.
func (s *state) isDone(p *corev1.Pod) bool {
	if s.job.DeletionTimestamp != nil || s.end != nil || p.Status.Phase == corev1.PodSucceeded {
		return true
	}
	return s.hasFailed(p) && s.lastFailed[indexOf(p)] != p
}

func (s *state) noteIndexes(succeeded []int) (changed bool) {
	done := s.succeededIndexes.with(succeeded...)
	text := done.String()
	changed = text != s.status.CompletedIndexes
	s.status.Succeeded, s.status.CompletedIndexes = int32(done.count()), text
	if s.job.Spec.BackoffLimitPerIndex != nil {
		failed := s.failedIndexes.String()
		changed = changed || s.status.FailedIndexes == nil || *s.status.FailedIndexes != failed
		s.status.FailedIndexes = &failed
	}
	return changed
}

// count moves the noted pods that have lost their finalizer to the counts, and reports whether there were any.
func (s *state) count() bool {
	noted := s.status.UncountedTerminatedPods
	left := batchv1.UncountedTerminatedPods{Succeeded: s.stillTracked(noted.Succeeded), Failed: s.stillTracked(noted.Failed)}
	succeeded, failed := len(noted.Succeeded)-len(left.Succeeded), len(noted.Failed)-len(left.Failed)
	if succeeded+failed == 0 {
		return false
	}
	s.status.Succeeded += int32(succeeded)
	s.status.Failed += int32(failed)
	s.status.UncountedTerminatedPods = &left
	return true
}

func (s *state) stillTracked(noted []types.UID) []types.UID {
	var left []types.UID
	for _, uid := range noted {
		if _, ok := s.tracked[uid]; ok {
			left = append(left, uid)
		}
	}
	return left
}

// announce adds the condition that says how the Job is going to end.
func (s *state) announce() (changed bool) {
	if s.end == nil {
		return false
	}
	s.status.Conditions, changed = withCondition(s.status.Conditions, s.end.announcement(), corev1.ConditionTrue, s.end.reason, s.end.message, s.now)
	return changed
}

// finish adds the condition that ends the Job, unless there are pods to wait for.
func (s *state) finish(endedAt, now metav1.Time) bool {
	noted := s.status.UncountedTerminatedPods
	if s.end == nil || len(noted.Succeeded)+len(noted.Failed) > 0 || s.terminating > 0 {
		return false
	}
	s.status.Conditions, _ = withCondition(s.status.Conditions, s.end.final(), corev1.ConditionTrue, s.end.reason, s.end.message, now)
	if !s.end.failed {
		s.status.CompletionTime = &endedAt
	}
	return true
}

// finish writes the final status and says so.
func (c *Controller) finish(t *sim.Task, s *state) error {
	if err := c.writeStatus(t, s); err != nil {
		return fmt.Errorf("tracking status: removing uncounted pods from status: %w", err)
	}
	c.finished[s.job.UID] = struct{}{}
	if s.end.failed {
		c.recorder.Event(s.job, corev1.EventTypeWarning, s.end.reason, s.end.message)
		return nil
	}
	if s.job.Spec.Completions != nil && s.status.Succeeded > *s.job.Spec.Completions {
		c.recorder.Event(s.job, corev1.EventTypeWarning, "TooManySucceededPods", "Too many succeeded pods running after completion count reached")
	}
	c.recorder.Event(s.job, corev1.EventTypeNormal, "Completed", "Job completed")
	return nil
}

// writeStatus writes the status and continues with the returned object.
func (c *Controller) writeStatus(t *sim.Task, s *state) error {
	next := api.Shallow(s.job)
	next.Status = s.status
	updated, err := client.UpdateStatus(t, c.client, api.Jobs, next)
	if err != nil {
		return err
	}
	c.written.WroteAt(api.KeyOf(updated), updated.UID, api.Jobs, api.ParseRV(updated.ResourceVersion))
	s.job, s.status = updated, updated.Status
	return nil
}

// release removes the finalizers of pods, all at once. Those without it are no longer tracked.
func (c *Controller) release(t *sim.Task, s *state, pods []*corev1.Pod) error {
	key := api.KeyOf(s.job)
	if len(pods) > 0 && c.removing[key] == nil {
		c.removing[key] = uids{}
	}
	for _, p := range pods {
		c.removing[key][p.UID] = struct{}{}
	}
	_, err := controller.Parallel(t, len(pods), func(i int, done func(error)) {
		c.removeFinalizer(pods[i], func(err error) {
			if err != nil {
				delete(c.removing[key], pods[i].UID) // Nothing will be seen.
			}
			if err = ignoreNotFound(err); err == nil {
				delete(s.tracked, pods[i].UID)
			}
			done(err)
		})
	})
	return err
}
