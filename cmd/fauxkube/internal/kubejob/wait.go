package kubejob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Progress counts the shards of a Job, and the runs that have ended in them.
type Progress struct{ Shards, Done, Running, Failed, Runs int }

func (p Progress) String() string {
	text := fmt.Sprintf("%d of %s done, %d running", p.Done, units.Count(p.Shards, "shard"), p.Running)
	if waiting := p.Shards - p.Done - p.Running - p.Failed; waiting > 0 {
		text += fmt.Sprintf(", %d waiting", waiting)
	}
	if p.Failed > 0 {
		text += fmt.Sprintf(", %d failed", p.Failed)
	}
	return text + "; " + units.Count(p.Runs, "run")
}

// Outcome is how a Job has ended.
type Outcome struct {
	// Done are the shards that have delivered their results. Shards count from 1.
	Done []int
	// Failure says why the others have not. It is nil if there are none.
	Failure error
	// Bug is true if a shard has failed with status 3.
	Bug bool
}

// Wait returns when the Job has ended, or when none of its pods has run for the time stalled. After an error the Job may go on.
func (j *Job) Wait(ctx context.Context, stalled time.Duration, show func(Progress)) (Outcome, error) {
	w := &watcher{job: j, told: map[string]bool{}, failures: map[int]failure{}}
	var last Progress
	var idle time.Duration
	looked := time.Now()
	for pause := firstPause; ; pause = min(pause+pause/4, lastPause) {
		s, err := w.look(ctx)
		if err != nil {
			return Outcome{}, err
		}
		// Pods may have run while the client was asleep or cut off, so a long gap counts little.
		idle, looked = idle+min(time.Since(looked), 2*lastPause), time.Now()
		if s.Running > 0 || s.Done != last.Done || s.Runs != last.Runs {
			idle = 0
		}
		last = s.Progress
		show(s.Progress)
		switch {
		case s.Done+s.Failed == s.Shards || s.ended != "":
			return w.outcome(s, s.ended), nil
		case s.Running == 0 && s.permanent != "":
			return w.outcome(s, s.permanent), nil
		case idle > stalled:
			why := cmp.Or(strings.Join(slices.Sorted(maps.Values(s.obstacles)), "; "), "the cluster gives no reason")
			return w.outcome(s, fmt.Sprintf("no pod has run for %v (--start-timeout): %s", stalled, why)), nil
		}
		if err := sleep(ctx, pause); err != nil {
			return Outcome{}, err
		}
	}
}

// watcher remembers what it has seen, since failed pods may be deleted at any time.
type watcher struct {
	job *Job
	// told has the keys of what the user has been told.
	told map[string]bool
	// failures has the latest failure of each shard.
	failures map[int]failure
}

type failure struct {
	created time.Time
	why     string
	// status is the exit status if the program has ended by itself.
	status int32
}

// state is a Job at one moment.
type state struct {
	Progress
	done, failed []int
	// held counts the pods for which heldBy names a container, and lost has those for which isLost is true.
	held int
	lost []*corev1.Pod
	// began is true if a pod has got as far as its first run.
	began bool
	// obstacles has a message for each reason why pods do not run. permanent is one that waiting does not remove, and ended says why the Job has failed.
	obstacles        map[string]string
	permanent, ended string
}

func (w *watcher) look(ctx context.Context) (*state, error) {
	c, uid := w.job.client, w.job.object.UID
	var job batchv1.Job
	err := c.do(ctx, request{method: http.MethodGet, resource: jobs, name: w.job.Name()}, &job)
	if apierrors.IsNotFound(err) || err == nil && (job.UID != uid || job.DeletionTimestamp != nil) {
		return nil, fmt.Errorf("the Job %s was %w", w.job.Name(), ErrDeleted)
	} else if err != nil {
		return nil, err
	}
	var list corev1.PodList
	if err := c.do(ctx, request{method: http.MethodGet, resource: pods, query: map[string]string{"labelSelector": batchv1.ControllerUidLabel + "=" + string(uid)}}, &list); err != nil {
		return nil, err
	}
	s := w.read(&job, list.Items)
	w.unblock(ctx, &job, s)
	var counts corev1.Secret
	if err := c.do(ctx, request{method: http.MethodGet, resource: secrets, name: progressName(w.job.prefix())}, &counts); err != nil && !apierrors.IsNotFound(err) {
		return nil, err
	}
	for _, text := range counts.Data {
		runs, _ := strconv.Atoi(string(text)) // It is only shown.
		s.Runs, s.began = s.Runs+runs, true
	}
	if int(job.Status.Active) < min(int(*cmp.Or(job.Spec.Parallelism, new(int32(1)))), s.Shards-s.Done-s.Failed+s.held) { // A quota or a policy may refuse the pods.
		var list corev1.EventList
		if err := c.do(ctx, request{method: http.MethodGet, resource: events, query: map[string]string{"fieldSelector": "reason=FailedCreate,involvedObject.uid=" + string(uid)}}, &list); err != nil {
			return nil, err
		}
		if len(list.Items) > 0 {
			latest := slices.MaxFunc(list.Items, func(a, b corev1.Event) int { return a.LastTimestamp.Compare(b.LastTimestamp.Time) })
			s.obstacles[latest.Reason] = "pods cannot be created: " + latest.Message
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(s.obstacles)) {
		if reason != terminating { // That is usual for a moment.
			w.tell(reason, s.obstacles[reason])
		}
	}
	return s, nil
}

// ErrDeleted is in the error of Wait if somebody else has deleted the Job.
var ErrDeleted = errors.New("deleted before its results were collected")

const terminating = "Terminating"

func (w *watcher) tell(key, message string) {
	if !w.told[key] {
		w.told[key] = true
		w.job.client.notify("%s", message)
	}
}

func (w *watcher) read(job *batchv1.Job, all []corev1.Pod) *state {
	n := w.job.Shards()
	s := &state{done: shardsIn(job.Status.CompletedIndexes, n), failed: shardsIn(*cmp.Or(job.Status.FailedIndexes, new("")), n), obstacles: map[string]string{}}
	for _, c := range job.Status.Conditions {
		if c.Status == corev1.ConditionTrue && c.Type == batchv1.JobFailed {
			s.ended = fmt.Sprintf("the Job has failed: %s: %s", c.Reason, c.Message)
		}
	}
	if job.Spec.Suspend != nil && *job.Spec.Suspend {
		s.obstacles[string(batchv1.JobSuspended)] = "the Job is suspended"
	}
	for i := range all {
		pod := &all[i]
		index, err := strconv.Atoi(pod.Annotations[batchv1.JobCompletionIndexAnnotation])
		if shard := index + 1; err == nil && shard >= 1 && shard <= n && !slices.Contains(s.done, shard) {
			w.readPod(s, shard, pod)
		}
	}
	slices.Sort(s.done)
	s.failed = slices.DeleteFunc(s.failed, func(shard int) bool { return slices.Contains(s.done, shard) })
	s.Shards, s.Done, s.Failed = n, len(s.done), len(s.failed)
	return s
}

// readPod goes by the program's container where the pod's phase also depends on injected ones.
func (w *watcher) readPod(s *state, shard int, pod *corev1.Pod) {
	switch failed, sidecar := slices.Contains(s.failed, shard), heldBy(pod); {
	case failed && hasDelivered(pod): // Only another container has failed.
		s.done = append(s.done, shard)
	case pod.Status.Phase == corev1.PodFailed:
		w.noteFailure(shard, failureOf(pod))
	case isLost(pod):
		s.lost = append(s.lost, pod)
	case pod.DeletionTimestamp != nil:
		s.obstacles[terminating] = fmt.Sprintf("the pod %s on %s is being deleted, and is replaced only when it has ended", pod.Name, pod.Spec.NodeName)
	case sidecar != "" && !failed:
		s.held++
		s.obstacles["sidecar "+sidecar] = fmt.Sprintf("the injected container %s keeps pods from ending, so they keep their resources and are not replaced: "+
			"turn the injection off with --pod-template", sidecar)
		if hasDelivered(pod) {
			s.done = append(s.done, shard)
		} else {
			s.failed = append(s.failed, shard)
			w.noteFailure(shard, failureOf(pod))
		}
	case pod.Status.Phase == corev1.PodPending && programState(pod).Running == nil:
		s.notePending(pod)
	case isOnUnreadyNode(pod):
		s.obstacles["node "+pod.Spec.NodeName] = fmt.Sprintf("the node %s is not ready, and the cluster has not evicted its pods", pod.Spec.NodeName)
	case !failed: // A pod that has succeeded runs until the Job has counted it.
		s.Running++
	}
}

func (w *watcher) noteFailure(shard int, f failure) {
	if !f.created.Before(w.failures[shard].created) {
		w.failures[shard] = f
	}
	w.tell(f.why, fmt.Sprintf("a pod of shard %d %s", shard, f.why))
}

func (s *state) notePending(pod *corev1.Pod) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			s.obstacles[c.Reason] = fmt.Sprintf("pods are not scheduled: %s: %s", c.Reason, c.Message)
		}
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		waiting := c.State.Waiting
		if waiting == nil || slices.Contains([]string{"", "ContainerCreating", "PodInitializing"}, waiting.Reason) {
			continue
		}
		s.obstacles[waiting.Reason] = fmt.Sprintf("%s does not start: %s: %s", c.Image, waiting.Reason, waiting.Message)
		if waiting.Reason == "InvalidImageName" {
			s.permanent = s.obstacles[waiting.Reason]
		}
	}
}

// failureOf says why a pod has failed, in words that are equal for pods with the same cause.
func failureOf(pod *corev1.Pod) failure {
	f := failure{created: pod.CreationTimestamp.Time, why: "was lost"}
	end := programState(pod).Terminated
	disrupted := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue
	})
	switch {
	case disrupted >= 0:
		f.why = "was stopped by the cluster: " + pod.Status.Conditions[disrupted].Reason
	case pod.Status.Reason != "":
		f.why = fmt.Sprintf("was stopped by its node: %s: %s", pod.Status.Reason, pod.Status.Message)
	case end != nil && end.Reason == "OOMKilled":
		f.why = "was OOMKilled: give it more --memory, or fewer --jobs"
	case pod.DeletionTimestamp != nil:
		f.why = "was deleted"
	case hasDelivered(pod):
		f.why = "has delivered its result, but another of its containers has failed"
	case end != nil && end.ExitCode > 128: // The log does not say why.
		f.why = fmt.Sprintf("ended with status %d, after a signal", end.ExitCode)
	case end != nil:
		f.why, f.status = fmt.Sprintf("ended with status %d", end.ExitCode), end.ExitCode
		if end.Reason != "Error" && end.Reason != "" {
			f.why += ", " + end.Reason
		}
		if log := strings.TrimSpace(end.Message); log != "" { // The error is its last line.
			f.why += ": " + log[strings.LastIndexByte(log, '\n')+1:]
		}
	}
	return f
}

// outcome groups the shards that are not done by cause. stopped says why those have no result that have not failed.
func (w *watcher) outcome(s *state, stopped string) Outcome {
	var causes []string
	shards, statuses := map[string][]uint64{}, map[int32]bool{}
	for shard := 1; shard <= s.Shards; shard++ {
		why := stopped
		if slices.Contains(s.done, shard) {
			continue
		} else if slices.Contains(s.failed, shard) {
			why, statuses[w.failures[shard].status] = "the last pod "+cmp.Or(w.failures[shard].why, "was deleted before its cause was read"), true
		}
		if shards[why] == nil {
			causes = append(causes, why)
		}
		shards[why] = append(shards[why], uint64(shard))
	}
	o := Outcome{Done: s.done, Bug: statuses[statusBug]}
	for _, why := range causes {
		noun := "shards"
		if len(shards[why]) == 1 {
			noun = "shard"
		}
		o.Failure = errors.Join(o.Failure, fmt.Errorf("%s %s: %s", noun, units.Numbers(shards[why]), why))
	}
	if job := w.job.object; statuses[statusBadInput] && s.Done == 0 && !s.began { // An older release does not know PodVerb, and cannot say so itself.
		o.Failure = errors.Join(o.Failure, fmt.Errorf("the image %s must have the build of this program, which is %s",
			job.Spec.Template.Spec.Containers[0].Image, job.Annotations[buildAnnotation]))
	}
	return o
}

// shardsIn turns the indexes in the status of a Job, such as 0,3-5, into shards from 1 to n.
func shardsIn(indexes string, n int) (shards []int) {
	for interval := range strings.SplitSeq(indexes, ",") {
		from, to, _ := strings.Cut(interval, "-")
		first, errFirst := strconv.Atoi(from)
		last, errLast := strconv.Atoi(cmp.Or(to, from))
		for i := first; errFirst == nil && errLast == nil && i <= min(last, n-1); i++ {
			shards = append(shards, i+1)
		}
	}
	return shards
}
