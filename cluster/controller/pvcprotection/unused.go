package pvcprotection

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/storage/ephemeral"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
)

// markUnused writes the claim's condition Unused if it is missing or wrong.
func (c *Controller) markUnused(t *sim.Task, claim *corev1.PersistentVolumeClaim, users *livePods) error {
	want := corev1.PersistentVolumeClaimCondition{
		Type: corev1.PersistentVolumeClaimUnused, Status: corev1.ConditionFalse,
		Reason: "PodUsingPVC", Message: "A pod is currently referencing this PVC",
	}
	if !isNeeded(claim, controller.PodsOfClaim(c.pods, claim)) {
		pods, err := users.list(t) // The informer may not have seen a new pod yet.
		if err != nil {
			return err
		}
		if !isNeeded(claim, pods) {
			want.Status, want.Reason, want.Message = corev1.ConditionTrue, "NoPodsUsingPVC", "No pods are currently referencing this PVC"
		}
	}
	want.LastTransitionTime = c.env.Now()
	next := api.Shallow(claim)
	switch i := unusedIndex(claim); {
	case i < 0:
		next.Status.Conditions = api.Append(claim.Status.Conditions, want)
	case claim.Status.Conditions[i].Status == want.Status:
		return nil
	default:
		next.Status.Conditions = slices.Clone(claim.Status.Conditions)
		next.Status.Conditions[i] = want
	}
	_, err := client.UpdateStatus(t, c.client, api.PersistentVolumeClaims, next)
	return err
}

// unusedIndex returns the index of the condition Unused, or -1.
func unusedIndex(claim *corev1.PersistentVolumeClaim) int {
	return slices.IndexFunc(claim.Status.Conditions, func(c corev1.PersistentVolumeClaimCondition) bool {
		return c.Type == corev1.PersistentVolumeClaimUnused
	})
}

// isNeeded reports whether a pod that has not terminated refers to the claim. Unlike for isUsed, the pod needs no node.
func isNeeded(claim *corev1.PersistentVolumeClaim, pods []*corev1.Pod) bool {
	return slices.ContainsFunc(pods, func(pod *corev1.Pod) bool {
		return !controller.IsTerminated(pod) && slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			name, isEphemeral := api.ClaimOf(pod, &v)
			return name == claim.Name && (!isEphemeral || ephemeral.VolumeIsForPod(pod, claim) == nil)
		})
	})
}
