package convergence

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
)

// SetReadiness gives the tracker the rules of spec.readyWhen. It must be called before the run advances.
func (t *Tracker) SetReadiness(rules judges.Readiness) { t.readiness = rules }

// customReason says why an object that a real controller handles is not ready. It finds nothing for other objects.
func (t *Tracker) customReason(o api.Object) judges.Cause {
	custom, ok := o.(*api.Custom)
	if !ok || !t.cluster.Containers().IsHandled(o) {
		return judges.Cause{}
	}
	if t.baseline != nil {
		if original, ok := t.baseline.Original(o.GetUID()).(*api.Custom); ok {
			if why, _ := t.readiness.State(original); why.Found() || original.DeletionTimestamp != nil {
				return judges.Cause{} // It was no better in the real cluster.
			}
		}
	}
	if o.GetDeletionTimestamp() != nil {
		return judges.NewCause(reasonTerminating, "is being deleted and does not go"+waitingFor(o))
	}
	why, _ := t.readiness.State(custom)
	return why
}

// lastExit says why a container has ended last, if it runs a real controller.
func lastExit(c *cluster.Cluster, pod *corev1.Pod, container string) string {
	for _, s := range slices.Backward(c.Containers().ControllerStarts()) {
		if s.Pod != api.KeyOf(pod) || s.Container != container || s.Exit == nil {
			continue
		}
		if s.Exit.Failure != "" {
			return "; it " + s.Exit.Message
		}
		text := fmt.Sprintf("; it exited with code %d", s.Exit.Code)
		if s.Exit.Message != "" {
			text += ": " + s.Exit.Message
		}
		if strings.Contains(s.Exit.Message, "socket: operation not permitted") { //wording:allow It only adds advice.
			text += "; Fauxkube lets a controller open no socket, so switch its listeners off"
		}
		if advice := judges.MissingFile(pod, container, s.Exit.Message); advice != "" {
			text += "; " + advice
		}
		return text
	}
	return ""
}

// isSimulatedRollout reports whether the simulated controller of Argo Rollouts handles a resource.
func (t *Tracker) isSimulatedRollout(r *api.Resource) bool {
	return api.IsRollout(r) && cluster.RolloutController(t.cluster) != nil
}
