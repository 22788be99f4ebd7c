package scenarios

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
)

// codeLimitExceeded is the code of the finding that a workload grew beyond format.MaxReplicas during a run.
const codeLimitExceeded reports.Code = "limit-exceeded"

// enforceReplicaLimit ends the run when a workload grows beyond the limit in a way that was not known beforehand, as with an autoscaler.
func (r *run) enforceReplicaLimit(c *cluster.Commit) {
	for i := range c.Changes {
		change := &c.Changes[i]
		if change.New == nil || r.ended || !change.Resource.HasPodTemplate() {
			continue
		}
		n, field := limits.Replicas(change.New)
		if err := limits.CheckReplicas(n); err != nil {
			r.exceeded = &reports.Finding{
				Code: codeLimitExceeded, Object: change.Resource.Singular + " " + change.Key, Objects: []reports.Ref{refs.Of(change.New)},
				Message: fmt.Sprintf("the run was stopped: %s: %v", field, err),
			}
			r.fail("%s exceeded a limit", r.exceeded.Object)
		}
	}
}

// enoughRefusals is how many pods of one workload are refused before a trial of manifests ends. ReplicaSets replace such pods
// without a pause, about 10 a second, so that everything else has had 100 s to become ready.
const enoughRefusals = 1000

// wasRefused reports whether a change is a kubelet's refusal of a pod: its first status has the phase Failed and a reason.
func wasRefused(old, pod *corev1.Pod) bool {
	return old.Status.Phase != corev1.PodFailed && old.Status.StartTime == nil && pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != ""
}

// countRefusals ends a trial of manifests in which kubelets refuse the pods of a workload again and again: it would go on like
// that until the time is up. Every workload of a trial must become ready, so the verdict is the same.
func (r *run) countRefusals(c *cluster.Commit) {
	if !r.plan.Scenario.FromCluster || r.ended || r.options.Duration > 0 {
		return
	}
	for i := range c.Changes {
		pod, ok := c.Changes[i].New.(*corev1.Pod)
		old, had := c.Changes[i].Old.(*corev1.Pod)
		if !ok || !had || !wasRefused(old, pod) {
			continue
		}
		owner := api.ControllerOf(&pod.ObjectMeta)
		if owner == nil {
			continue
		}
		if r.refusals == nil {
			r.refusals = map[types.UID]int{}
		}
		if r.refusals[owner.UID]++; r.refusals[owner.UID] >= enoughRefusals && r.stepsDone() {
			r.end(expectations.Ending{Why: fmt.Sprintf("the kubelets had refused %d pods of %s %s/%s", enoughRefusals, owner.Kind, pod.Namespace, owner.Name)})
			return
		}
	}
}
