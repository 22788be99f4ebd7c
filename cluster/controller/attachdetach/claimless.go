package attachdetach

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
)

// populatePeriod is how often upstream drops the pods that are gone (DefaultTimerConfig DesiredStateOfWorldPopulatorLoopSleepPeriod).
const populatePeriod = time.Minute

// claimless are pods whose claim was removed after they had got a node. They still need its volume. Without the claim, upstream cannot
// tell which volume a deleted pod had, so it notices their end only in its periodic pass.
type claimless struct {
	pods     []*corev1.Pod
	nextPass sim.Monotonic
}

func (c *Controller) claimRemoved(o api.Object) {
	claim := o.(*corev1.PersistentVolumeClaim)
	var pods []*corev1.Pod
	for _, pod := range controller.PodsOfClaim(c.pods, claim) {
		if pod.Spec.NodeName != "" && !controller.IsTerminated(pod) {
			pods = append(pods, pod)
		}
	}
	if len(pods) > 0 && claim.Status.Phase == corev1.ClaimBound {
		c.claimless[claim.Spec.VolumeName] = &claimless{pods: pods, nextPass: c.nextPass()}
	}
	c.add(claim.Spec.VolumeName)
}

func (c *Controller) nextPass() sim.Monotonic {
	now := c.env.Process.Monotonic()
	return now.Add(populatePeriod - time.Duration(now)%populatePeriod)
}

// reviewClaimless drops those pods of a volume that have ended if a pass is due, and queues the volume for the next pass.
func (c *Controller) reviewClaimless(volume string) {
	left := c.claimless[volume]
	if left == nil {
		return
	}
	now := c.env.Process.Monotonic()
	if now >= left.nextPass {
		left.pods = slices.DeleteFunc(left.pods, c.hasEnded)
		left.nextPass = c.nextPass()
	}
	if len(left.pods) == 0 {
		delete(c.claimless, volume)
		return
	}
	c.addAfter(volume, loopWait, left.nextPass.Sub(now))
}

func (c *Controller) hasEnded(pod *corev1.Pod) bool {
	o, exists := c.pods.Get(pod.Namespace, pod.Name)
	return !exists || o.GetUID() != pod.UID || controller.IsTerminated(o.(*corev1.Pod))
}
