package adapter

import (
	fwk "k8s.io/kube-scheduler/framework"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// actions are the bits of framework.ActionType, from the lowest. Upstream has further bits between them.
var actions = [...]fwk.ActionType{
	fwk.Add, fwk.Delete,
	fwk.UpdateNodeAllocatable, fwk.UpdateNodeLabel, fwk.UpdateNodeTaint, fwk.UpdateNodeCondition, fwk.UpdateNodeAnnotation,
	fwk.UpdateNodeDeclaredFeature,
	fwk.UpdatePodLabel, fwk.UpdatePodScaleDown, fwk.UpdatePodToleration, fwk.UpdatePodSchedulingGatesEliminated,
	fwk.UpdatePodGeneratedResourceClaim,
}

func eventOf(e fwk.ClusterEvent) framework.ClusterEvent {
	event := framework.ClusterEvent{Resource: framework.EventResource(e.Resource)}
	if e.Resource == fwk.UnscheduledPod || e.Resource == fwk.TargetPod { // Upstream tells a waiting pod from the others that wait.
		event.Resource = framework.EventUnscheduledPodUpdate.Resource
	}
	for bit, action := range actions {
		if e.ActionType&action != 0 {
			event.Action |= 1 << bit
		}
	}
	return event
}
