package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// SetReadiness gives the tracker the rules of spec.readyWhen. It must be called before the run advances.
func (t *Tracker) SetReadiness(rules judges.Readiness) { t.readiness = rules }

// CustomReason says why an object that a real controller handles is not ready. It finds nothing for other objects.
func (t *Tracker) CustomReason(o api.Object) judges.Cause {
	custom, ok := o.(*api.Custom)
	if !ok || !t.Cluster.Containers().IsHandled(o) {
		return judges.Cause{}
	}
	if t.Baseline != nil {
		if original, ok := t.Baseline.Original(o.GetUID()).(*api.Custom); ok {
			if why, _ := t.readiness.State(original); why.Found() || original.DeletionTimestamp != nil {
				return judges.Cause{} // It was no better in the real cluster.
			}
		}
	}
	if o.GetDeletionTimestamp() != nil {
		return Terminating(o)
	}
	why, _ := t.readiness.State(custom)
	return why
}

// IsSimulatedRollout reports whether the simulated controller of Argo Rollouts handles a resource.
func (t *Tracker) IsSimulatedRollout(r *api.Resource) bool {
	return api.IsRollout(r) && cluster.RolloutController(t.Cluster) != nil
}

// Terminating explains an object that is being deleted.
func Terminating(o api.Object) judges.Cause {
	return judges.NewCause("Terminating", "is being deleted and does not go"+waitingFor(o))
}

// waitingFor says what keeps an object that is being deleted.
func waitingFor(o api.Object) string {
	if n, ok := o.(*corev1.Namespace); ok {
		for _, c := range n.Status.Conditions {
			if c.Status == corev1.ConditionTrue {
				return ": " + c.Message
			}
		}
	}
	if all := o.GetFinalizers(); len(all) > 0 {
		return ": it has finalizers: " + strings.Join(all, ", ")
	}
	return ""
}
