package kubejob

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	// overdue is how long a pod may take to end after it should have. The API server refuses the token of a deleted pod after the same
	// time (pkg/serviceaccount/claims.go), so a lost pod cannot overwrite the result of its successor.
	overdue = time.Minute
	// raisedAnnotation says by how much the client has raised the Job's parallelism.
	raisedAnnotation = "fauxkube.dev/parallelism-raised"
)

// programState returns the state of the container that runs the shard.
func programState(pod *corev1.Pod) corev1.ContainerState {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == containerName {
			return c.State
		}
	}
	return corev1.ContainerState{}
}

func hasDelivered(pod *corev1.Pod) bool {
	end := programState(pod).Terminated
	return end != nil && end.ExitCode == 0
}

func hasCondition(pod *corev1.Pod, kind corev1.PodConditionType, status corev1.ConditionStatus) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind && c.Status == status })
}

// heldBy returns the name of a container that keeps a pod from ending after the program has, or "". After a failure it gives that
// container time to end by itself, because the Job would then begin the shard again.
func heldBy(pod *corev1.Pod) string {
	end := programState(pod).Terminated
	if end == nil || end.ExitCode != 0 && time.Since(end.FinishedAt.Time) < overdue || hasCondition(pod, corev1.DisruptionTarget, corev1.ConditionTrue) {
		return ""
	}
	for _, c := range pod.Status.ContainerStatuses {
		if c.State.Terminated == nil {
			return c.Name
		}
	}
	return ""
}

// isOnUnreadyNode needs no permission to read Nodes: the node controller changes only the condition Ready (MarkPodsNotReady), and a kubelet both.
func isOnUnreadyNode(pod *corev1.Pod) bool {
	return len(pod.Spec.ReadinessGates) == 0 && hasCondition(pod, corev1.PodReady, corev1.ConditionFalse) && hasCondition(pod, corev1.ContainersReady, corev1.ConditionTrue)
}

// isLost reports whether the node of a deleted pod has failed to end it. The timestamp is the end of the grace period.
func isLost(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp != nil && pod.Status.Phase != corev1.PodSucceeded && time.Since(pod.DeletionTimestamp.Time) > overdue
}

// release takes a lost pod out of its Job's selector. The Job controller then drops its finalizer and replaces it, and counts no failure.
// A forced deletion would not do that, because of the finalizer.
func (c *Client) release(ctx context.Context, pod *corev1.Pod) error {
	err := c.mergePatch(ctx, pods, pod.Name, fmt.Appendf(nil, `{"metadata":{"labels":{%q:null}}}`, batchv1.ControllerUidLabel))
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("the pod %s is lost with the node %s, and its shard begins again only after `kubectl label pod %[1]s --namespace %[3]s %[4]s-`: %[5]w",
			pod.Name, pod.Spec.NodeName, c.Namespace, batchv1.ControllerUidLabel, err)
	}
	return nil
}

// raiseParallelism lets other shards start beside held pods, which the Job counts as active. It never lowers it: that would delete pods.
func (c *Client) raiseParallelism(ctx context.Context, job *batchv1.Job, held int) error {
	raised, _ := strconv.Atoi(job.Annotations[raisedAnnotation]) // It is missing at first.
	parallelism := int(api.Deref(job.Spec.Parallelism, 1))
	if held <= raised || parallelism >= int(api.Deref(job.Spec.Completions, 1)) {
		return nil
	}
	return c.mergePatch(ctx, jobs, job.Name,
		fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"%d"}},"spec":{"parallelism":%d}}`, raisedAnnotation, held, parallelism+held-raised))
}

// mergePatch tries only once, because the next poll repeats it.
func (c *Client) mergePatch(ctx context.Context, r resource, name string, patch json.RawMessage) error {
	_, err := c.send(ctx, request{method: http.MethodPatch, resource: r, name: name, contentType: string(types.MergePatchType), body: patch})
	return err
}

// unblock lets a Job go on although some of its pods do not end. What the cluster refuses becomes an obstacle.
func (w *watcher) unblock(ctx context.Context, job *batchv1.Job, s *state) {
	for _, pod := range s.lost {
		if err := w.job.client.release(ctx, pod); err != nil {
			s.obstacles[pod.Name] = err.Error()
		} else {
			w.tell("lost "+pod.Spec.NodeName, fmt.Sprintf("the node %s does not end its deleted pods, so their shards begin again", pod.Spec.NodeName))
		}
	}
	if err := w.job.client.raiseParallelism(ctx, job, s.held); err != nil {
		s.obstacles[raisedAnnotation] = "the Job's parallelism cannot be raised: " + err.Error()
	}
}
