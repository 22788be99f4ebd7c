package invariants

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/sim"
)

// volumeBinder is the user of the persistentvolume-binder-controller.
const volumeBinder = "system:serviceaccount:kube-system:persistent-volume-binder"

// checkAttachments checks that a volume is attached to one node at a time unless its access modes allow several. An attachment that is to
// end doesn't count: upstream's controller waits 2 minutes for the driver to detach a volume, and then leaves it to the driver to refuse
// another node, so that the next attachment may be reported before the end of the last one is.
func checkAttachments(c *Checker, broken report) {
	attached := map[string][]*storagev1.VolumeAttachment{} // by volume
	on(c, api.VolumeAttachments, func(old, new *storagev1.VolumeAttachment) {
		if old != nil && old.Status.Attached {
			name := api.Deref(old.Spec.Source.PersistentVolumeName, "")
			attached[name] = slices.DeleteFunc(attached[name], func(a *storagev1.VolumeAttachment) bool { return a.Name == old.Name })
			if len(attached[name]) == 0 {
				delete(attached, name)
			}
		}
		if new == nil || !new.Status.Attached {
			return
		}
		name := api.Deref(new.Spec.Source.PersistentVolumeName, "")
		other := slices.IndexFunc(attached[name], func(a *storagev1.VolumeAttachment) bool { return a.DeletionTimestamp == nil })
		if o, ok := c.config.Store.Get(api.PersistentVolumes, name); ok && other >= 0 && new.DeletionTimestamp == nil && !isShared(o.(*corev1.PersistentVolume)) {
			broken(new, "volume %s is attached to %s, and %s still has it", name, new.Spec.NodeName, attached[name][other].Spec.NodeName)
		}
		attached[name] = append(attached[name], new)
	})
}

// attacher is the user of the attach-detach controller.
const attacher = "system:serviceaccount:kube-system:attachdetach-controller"

// checkDetachments checks that the controller does not detach a volume from a node that is ready and reports it as in use.
//
// Exceptions: the node is tainted as out of service, or the controller may not have seen its state yet.
func checkDetachments(c *Checker, broken report) {
	since := map[string]sim.Time{} // by node that uses volumes: when these, its taints or its readiness last changed
	paused := c.pausedBy(c.newLeader(&c.managers), c.unseen(&c.managers, api.Nodes, steadyAfter))
	on(c, api.Nodes, func(old, new *corev1.Node) {
		switch {
		case new == nil:
			delete(since, old.Name)
		case len(new.Status.VolumesInUse) == 0 || !api.IsNodeReady(new) || slices.ContainsFunc(new.Spec.Taints, isOutOfService):
			delete(since, new.Name)
		case old == nil || since[new.Name] == 0 || !slices.Equal(old.Status.VolumesInUse, new.Status.VolumesInUse):
			since[new.Name] = c.now
		}
	})
	on(c, api.VolumeAttachments, func(old, new *storagev1.VolumeAttachment) {
		if old == nil || old.DeletionTimestamp != nil || new != nil && new.DeletionTimestamp == nil || !c.by(attacher) {
			return
		}
		at, uses := since[old.Spec.NodeName]
		if !uses || c.now.Sub(at) < steadyAfter || paused() {
			return
		}
		node, hasNode := c.config.Store.Get(api.Nodes, old.Spec.NodeName)
		volume, hasVolume := c.config.Store.Get(api.PersistentVolumes, api.Deref(old.Spec.Source.PersistentVolumeName, ""))
		if !hasNode || !hasVolume {
			return
		}
		if csi := volume.(*corev1.PersistentVolume).Spec.CSI; csi != nil && slices.Contains(node.(*corev1.Node).Status.VolumesInUse, api.UniqueVolumeName(csi)) {
			broken(old, "volume %s is detached although %s is ready and has it mounted", volume.GetName(), node.GetName())
		}
	})
}

func isOutOfService(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService }

func isShared(volume *corev1.PersistentVolume) bool {
	return slices.Contains(volume.Spec.AccessModes, corev1.ReadWriteMany) || slices.Contains(volume.Spec.AccessModes, corev1.ReadOnlyMany)
}

// checkClaims checks that the controller binds a volume to one claim only. Users may name any volume in a claim, which
// reserves nothing: the controller may give that volume to another claim first.
func checkClaims(c *Checker, broken report) {
	holders := map[string]string{} // claims by volume
	on(c, api.PersistentVolumeClaims, func(old, new *corev1.PersistentVolumeClaim) {
		switch {
		case new == nil:
			if holders[old.Spec.VolumeName] == api.KeyOf(old) {
				delete(holders, old.Spec.VolumeName)
			}
		case hasVolume(new) && (old == nil || !hasVolume(old)):
			if other, taken := holders[new.Spec.VolumeName]; taken && c.by(volumeBinder) {
				broken(new, "it was bound to volume %s, which %s has", new.Spec.VolumeName, other)
			}
			holders[new.Spec.VolumeName] = api.KeyOf(new)
		}
	})
}

func hasVolume(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Spec.VolumeName != "" && (claim.Annotations[claims.BindCompleted] != "" || claim.Status.Phase == corev1.ClaimBound)
}

// checkReleases checks that the controller releases a volume only when its claim is gone, or has got another volume.
func checkReleases(c *Checker, broken report) {
	on(c, api.PersistentVolumes, func(old, new *corev1.PersistentVolume) {
		if old == nil || new == nil || new.Status.Phase != corev1.VolumeReleased || old.Status.Phase == corev1.VolumeReleased || new.Spec.ClaimRef == nil {
			return
		}
		ref := new.Spec.ClaimRef
		o, ok := c.config.Store.Get(api.PersistentVolumeClaims, api.Key(ref.Namespace, ref.Name))
		if !ok || o.GetUID() != ref.UID {
			return
		}
		switch o.(*corev1.PersistentVolumeClaim).Spec.VolumeName {
		case new.Name:
			broken(new, "claim %s exists and is bound to it", api.KeyOf(o))
		case "":
			broken(new, "claim %s exists and waits for it", api.KeyOf(o))
		}
	})
}
