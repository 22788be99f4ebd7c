package rollouts

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// In returns the resource of Rollouts if it is among some, and otherwise none.
func In(resources []*api.Resource) []*api.Resource {
	if i := slices.IndexFunc(resources, api.IsRollout); i >= 0 {
		return []*api.Resource{resources[i]}
	}
	return nil
}

// State says how far a Rollout is.
func State(o api.Object) string {
	r := View(o)
	if r.Status.Phase == degraded {
		return r.Status.Message
	}
	text := fmt.Sprintf("%d of %d replicas are available; pods with an earlier template: %d", r.Status.AvailableReplicas, r.Spec.replicas(), Outdated(o))
	if c := r.Spec.Strategy.Canary; c != nil && r.Status.CurrentStepIndex < len(c.Steps) {
		text += fmt.Sprintf("; it is at step %d of %d", r.Status.CurrentStepIndex+1, len(c.Steps))
	}
	return text
}

// Outdated counts the pods of a Rollout that have an earlier template.
func Outdated(o api.Object) int32 {
	s := View(o).Status
	return s.Replicas - s.UpdatedReplicas
}

// MaxUnavailable returns how many of its replicas an update of a Rollout may take at a time.
func MaxUnavailable(o api.Object, replicas int32) (n int32) {
	if c := View(o).Spec.Strategy.Canary; c != nil && c.TrafficRouting == nil {
		_, n = c.limits(replicas)
	}
	return n
}

// TrialService names the canary or preview Service of a Rollout, which by design has few or no pods at times. It may be empty.
func TrialService(o api.Object) string {
	_, next := View(o).Spec.roles()
	return string(next.service)
}

// UpdateCommand returns the arguments of kubectl that start an update of a Rollout, since "rollout restart" knows only built-in kinds.
// Each update needs another mark.
func UpdateCommand(o api.Object, mark string) string {
	target := "rollouts." + Group + "/" + o.GetName()
	if ref := View(o).Spec.WorkloadRef; ref != nil {
		target = "deployment/" + string(ref.Name)
	}
	return fmt.Sprintf(`patch %s -n %s --type=merge -p '{"spec":{"template":{"metadata":{"annotations":{"fauxkube.dev/update":%q}}}}}'`, target, o.GetNamespace(), mark)
}

// IsCurrent reports whether an object is a Rollout whose status names a ReplicaSet as that of its template.
func IsCurrent(o api.Object, rs *appsv1.ReplicaSet) bool {
	return View(o).Status.CurrentPodHash == hashOf(rs)
}
