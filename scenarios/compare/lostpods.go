package compare

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
)

const codePodsLost reports.Code = "pods-lost"

// lostPods finds the pods of an imported cluster that stop asking for resources during a run. The nodes then carry less than the real ones do,
// which would look like a saving. A nil *lostPods finds nothing.
type lostPods struct {
	// watched are the pods that worked at import, and that no controller keeps running.
	watched map[types.UID]bool
	keys    []string
}

// watchLostPods must be called before the simulation begins.
func watchLostPods(c *cluster.Cluster, twin *imported) *lostPods {
	l, broken := &lostPods{watched: map[types.UID]bool{}}, map[reports.Ref]bool{}
	for _, b := range twin.Broken {
		broken[b.Object] = true
	}
	watch := func(commit cluster.Commit) {
		for i := range commit.Changes {
			pod, ok := commit.Changes[i].New.(*corev1.Pod)
			switch {
			case !ok:
			case commit.Changes[i].Old == nil:
				l.watched[pod.UID] = !pod.CreationTimestamp.After(twin.Time) && api.IsPodActive(pod) && !broken[refs.Of(pod)] && !isReplica(pod)
			case l.watched[pod.UID] && ends(pod):
				l.watched[pod.UID], l.keys = false, append(l.keys, commit.Changes[i].Key)
			}
		}
	}
	watch(placement.Everything(c))
	c.Store().OnCommit(watch)
	return l
}

func isReplica(pod *corev1.Pod) bool {
	owner := api.ControllerOf(&pod.ObjectMeta)
	return owner != nil && slices.Contains([]string{api.ReplicaSets.Kind, api.StatefulSets.Kind, api.DaemonSets.Kind, api.ReplicationControllers.Kind}, owner.Kind)
}

// ends reports whether a pod has completed by itself, or is preempted. A Job replaces a preempted pod, and may delete its pods at a deadline.
func ends(pod *corev1.Pod) bool {
	owner, target := api.ControllerOf(&pod.ObjectMeta), api.PodCondition(pod, corev1.DisruptionTarget)
	preempted := target != nil && target.Reason == corev1.PodReasonPreemptionByScheduler
	return pod.Status.Phase == corev1.PodSucceeded && pod.DeletionTimestamp == nil || preempted && (owner == nil || owner.Kind != api.Jobs.Kind)
}

func (l *lostPods) findings() []reports.Finding {
	if l == nil || len(l.keys) == 0 {
		return nil
	}
	slices.Sort(l.keys)
	f := reports.Finding{Source: reports.SourceRun, Code: codePodsLost, Object: "imported pods", Message: fmt.Sprintf(
		"%s that ran at import completed or were preempted, so the nodes carry less than the real ones: %s", units.Count(len(l.keys),
			"pod"), format.Abridge(l.keys))}
	for _, key := range l.keys {
		f.Objects = append(f.Objects, refs.To(api.Pods, key))
	}
	return []reports.Finding{f}
}
