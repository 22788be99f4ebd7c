package persistentvolume

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/marks"
)

var lostClaim = marks.New("persistent volumes: a claim has lost its volume for good")

// syncClaim brings a claim to its volume.
func (c *Controller) syncClaim(t *sim.Task, claim *corev1.PersistentVolumeClaim) error {
	switch {
	case hasAnnotation(claim, claims.BindCompleted):
		return c.syncBoundClaim(t, claim)
	case claim.Spec.VolumeName != "":
		return c.syncClaimForVolume(t, claim)
	}
	return c.syncPendingClaim(t, claim)
}

// syncPendingClaim finds a volume for a claim that takes any.
func (c *Controller) syncPendingClaim(t *sim.Task, claim *corev1.PersistentVolumeClaim) error {
	waits := waitsForConsumer(c.class(claims.Class(claim)))
	volume, err := bestMatch(claim, c.cache.candidatesOf(claim), waits)
	if err != nil {
		return fmt.Errorf("error finding PV for claim %q: %w", api.KeyOf(claim), err)
	}
	if volume != nil {
		return c.bind(t, volume, claim)
	}
	if c.bindsTwice {
		if taken := c.cache.anyBound(); taken != nil {
			_, err := c.bindClaim(t, claim, taken)
			return err
		}
	}
	if assigned, err := c.assignDefaultClass(t, claim); assigned || err != nil {
		return err
	}
	switch {
	case waits && !hasAnnotation(claim, claims.SelectedNode):
		c.env.Decide(claim, decision.Allows, "", "") // Its class may have been missing before.
		c.sayWhatIsAwaited(claim)
	case claims.Class(claim) != "":
		c.provision(claim)
		return nil
	default:
		c.recorder.Event(claim, corev1.EventTypeNormal, "FailedBinding",
			"no persistent volumes available for this claim and no storage class is set")
	}
	return c.setClaimPhase(t, claim, corev1.ClaimPending, nil)
}

// assignDefaultClass gives the default class to a claim that was created without a class when there was no default one.
func (c *Controller) assignDefaultClass(t *sim.Task, claim *corev1.PersistentVolumeClaim) (bool, error) {
	if claims.HasClass(claim) {
		return false, nil
	}
	class := newestDefault(api.Items[*storagev1.StorageClass](c.classes.List("", nil)))
	if class == nil {
		return false, nil
	}
	next := api.Shallow(claim)
	next.Spec.StorageClassName = &class.Name
	if _, err := client.Update(t, c.client, api.PersistentVolumeClaims, next); err != nil {
		return false, fmt.Errorf("can't update PersistentVolumeClaim[%q]: %w", api.KeyOf(claim), err)
	}
	return true, nil
}

// sayWhatIsAwaited records which pods must be scheduled before the claim is bound.
func (c *Controller) sayWhatIsAwaited(claim *corev1.PersistentVolumeClaim) {
	var waiting []string
	for _, pod := range controller.PodsOfClaim(c.pods, claim) {
		if !api.IsPodTerminal(pod) && pod.Spec.NodeName == "" {
			waiting = append(waiting, pod.Name)
		}
	}
	reason, message := "WaitForPodScheduled", ""
	switch len(waiting) {
	case 0:
		reason, message = "WaitForFirstConsumer", "waiting for first consumer to be created before binding"
	case 1:
		message = fmt.Sprintf("waiting for pod %s to be scheduled", waiting[0])
	default:
		message = fmt.Sprintf("waiting for pods %s to be scheduled", strings.Join(waiting, ","))
	}
	c.recorder.Event(claim, corev1.EventTypeNormal, reason, message)
}

// syncClaimForVolume binds a claim that names its volume, once the volume is there and free.
func (c *Controller) syncClaimForVolume(t *sim.Task, claim *corev1.PersistentVolumeClaim) error {
	volume := c.cache.volumes[claim.Spec.VolumeName]
	switch {
	case volume == nil: // Another sync comes when it is there, at the latest with the next resync.
	case volume.Spec.ClaimRef == nil:
		why := mismatch(volume, claim)
		if why == "" {
			return c.bind(t, volume, claim)
		}
		c.recorder.Eventf(claim, corev1.EventTypeWarning, "VolumeMismatch", "Cannot bind to requested volume %q: %s", volume.Name, why)
	case claims.IsReserved(volume, claim):
		return c.bind(t, volume, claim)
	default:
		c.recorder.Eventf(claim, corev1.EventTypeWarning, "FailedBinding", "volume %q already bound to a different claim.", volume.Name)
		if hasAnnotation(claim, claims.BoundByController) { // Somebody has removed the other annotation.
			return fmt.Errorf("invalid binding of claim %q to volume %q: volume already claimed by %q",
				api.KeyOf(claim), volume.Name, refKey(volume.Spec.ClaimRef))
		}
	}
	return c.setClaimPhase(t, claim, corev1.ClaimPending, nil)
}

// syncBoundClaim checks that a claim that was bound still has its volume.
func (c *Controller) syncBoundClaim(t *sim.Task, claim *corev1.PersistentVolumeClaim) error {
	volume := c.cache.volumes[claim.Spec.VolumeName]
	switch {
	case claim.Spec.VolumeName == "":
		return c.lose(t, claim, "ClaimLost", "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!")
	case volume == nil:
		return c.lose(t, claim, "ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!")
	case volume.Spec.ClaimRef != nil && volume.Spec.ClaimRef.UID != claim.UID:
		return c.lose(t, claim, "ClaimMisbound", "Two claims are bound to the same volume, this one is bound incorrectly")
	}
	return c.bind(t, volume, claim)
}

// lose marks a claim as Lost, which is final.
func (c *Controller) lose(t *sim.Task, claim *corev1.PersistentVolumeClaim, reason, message string) error {
	if claim.Status.Phase == corev1.ClaimLost {
		return nil
	}
	lostClaim.Reach(c.env.Process)
	if err := c.setClaimPhase(t, claim, corev1.ClaimLost, nil); err != nil {
		return err
	}
	c.recorder.Event(claim, corev1.EventTypeWarning, reason, message)
	return nil
}
