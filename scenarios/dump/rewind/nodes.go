package rewind

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

const (
	taintsField        = "spec.taints"
	unschedulableField = "spec.unschedulable"
)

// nodeControllers are the users as which Kubernetes sets and removes its own taints.
var nodeControllers = []string{"system:serviceaccount:kube-system:node-controller", "system:kube-controller-manager"}

func (r *rewinder) undoNode(n *corev1.Node, t *track) {
	had := func(key string) bool {
		return slices.ContainsFunc(n.Spec.Taints, func(taint corev1.Taint) bool { return taint.Key == key })
	}
	count, hadCordonTaint := len(n.Spec.Taints), had(corev1.TaintNodeUnschedulable)
	n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(taint corev1.Taint) bool { return r.isNew(taint, n, t) })
	if len(n.Spec.Taints) < count || t.edit != nil && slices.Contains(nodeControllers, t.edit.user) {
		t.edit.undone(taintsField, true)
	}
	// The node controller adds and removes this taint in a write of its own, after the one that cordons or uncordons.
	if cordoned := had(corev1.TaintNodeUnschedulable); t.edit.mayChange(unschedulableField) || hadCordonTaint && !cordoned {
		t.edit.undone(unschedulableField, cordoned != n.Spec.Unschedulable)
		n.Spec.Unschedulable = cordoned
	}
	if t.edit.names(taintsField) {
		n.Spec.Taints = slices.DeleteFunc(n.Spec.Taints, func(taint corev1.Taint) bool {
			return !history.IsOfKubernetes(taint) && taint.Effect != corev1.TaintEffectPreferNoSchedule &&
				slices.ContainsFunc(r.pods[n.Name], func(pod *corev1.Pod) bool { return !nodefit.ToleratesTaint(pod, taint) })
		})
		t.edit.undone(taintsField, true)
		r.guess(guessTaints, keyOf(n))
	}
	r.undoConditions(n, t, had(corev1.TaintNodeUnreachable), had(corev1.TaintNodeNotReady))
}

// isNew reports whether a taint shows that it was added after the time.
func (r *rewinder) isNew(taint corev1.Taint, n *corev1.Node, t *track) bool {
	switch taint.Key {
	case "ToBeDeletedByClusterAutoscaler", "DeletionCandidateOfClusterAutoscaler": // The value is the time.
		seconds, _ := strconv.ParseInt(taint.Value, 10, 64)
		taint.TimeAdded = new(metav1.Unix(seconds, 0))
	case "karpenter.sh/disrupted", "karpenter.sh/disruption":
		return n.DeletionTimestamp == nil && t.edit.mayChange(taintsField)
	}
	return taint.TimeAdded != nil && (r.isLate(*taint.TimeAdded) || t.edit.mayChange(taintsField) && r.mayBeLate(*taint.TimeAdded))
}

// undoConditions takes the taints for what the conditions were: they are removed only after the node has recovered.
func (r *rewinder) undoConditions(n *corev1.Node, t *track, unreachable, notReady bool) {
	for i := range n.Status.Conditions {
		c := &n.Status.Conditions[i]
		if r.isLate(c.LastHeartbeatTime) {
			c.LastHeartbeatTime = api.Time(r.since)
		}
		if !r.isLate(c.LastTransitionTime) {
			continue
		}
		status := corev1.ConditionFalse
		switch {
		case c.Type != corev1.NodeReady:
		case unreachable:
			status = corev1.ConditionUnknown
		case !notReady && (t.ready == nil || r.wasTrue(t.ready)):
			status = corev1.ConditionTrue
		}
		*c = corev1.NodeCondition{
			Type: c.Type, Status: status, LastHeartbeatTime: c.LastHeartbeatTime, LastTransitionTime: n.CreationTimestamp,
		}
	}
}
