package schedulerperf

import (
	"errors"
	"fmt"
	"time"

	schedulingv1beta1 "k8s.io/api/scheduling/v1beta1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/scheduling/v1alpha2"
	"github.com/fauxkube/fauxkube/sim"
)

// createPodGroups creates PodGroups in a namespace. It has the fields of createAny.
type createPodGroups createAny

func (o *createPodGroups) prepare(e *environment) (step, error) {
	if !e.run.HasPodGroups() {
		return nil, fmt.Errorf("PodGroups need the feature gate %s", api.PodGroups.Gate)
	}
	common := (*createAny)(o)
	count, groups, err := common.read(e, podGroup)
	if err != nil {
		return nil, err
	}
	if count == 0 || o.amount == (amount{}) {
		return nil, errors.New("count must be greater than 0")
	}
	create := common.step(count, groups)
	return func(r *runner, t *sim.Task) error {
		err := create(r, t)
		t.Sleep(groupPause)
		return err
	}, nil
}

// groupPause lets the scheduler see the groups before their pods. It is one period of upstream's wait (executor.go, runCreatePodGroupsOp).
const groupPause = 100 * time.Millisecond

// podGroup decodes a PodGroup of v1beta1, and returns it in the version that the simulated cluster serves.
func podGroup(file string, data []byte) (api.Object, error) {
	given, err := typed[schedulingv1beta1.PodGroup](file, data)
	if err != nil {
		return nil, err
	}
	if name := unsimulatedField(&given.Spec); name != "" {
		return nil, &Error{File: file, What: "spec." + name + " of a PodGroup is not simulated"}
	}
	group, policy := &v1alpha2.PodGroup{ObjectMeta: given.ObjectMeta}, given.Spec.SchedulingPolicy
	if policy.Basic != nil {
		group.Spec.SchedulingPolicy.Basic = &v1alpha2.BasicSchedulingPolicy{}
	}
	if policy.Gang != nil {
		group.Spec.SchedulingPolicy.Gang = &v1alpha2.GangSchedulingPolicy{MinCount: policy.Gang.MinCount}
	}
	return group, nil
}

// unsimulatedField returns the name of a field that is for the preemption of whole groups. The fields that need other feature gates are
// dropped, as upstream drops them, because a workload that turns those gates on is refused.
func unsimulatedField(spec *schedulingv1beta1.PodGroupSpec) string {
	switch {
	case spec.Priority != nil:
		return "priority"
	case spec.PriorityClassName != "":
		return "priorityClassName"
	case spec.DisruptionMode != nil && spec.DisruptionMode.All != nil:
		return "disruptionMode.all"
	}
	return ""
}
