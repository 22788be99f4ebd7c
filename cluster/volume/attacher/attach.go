package attacher

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
)

// nodeID is the annotation with the driver's name for the node, for when the CSINode is gone.
const nodeID = "csi.alpha.kubernetes.io/node-id"

// attach has the driver attach a volume, and writes the result to the VolumeAttachment's status.
func (c *Controller) attach(t *sim.Task, a *storagev1.VolumeAttachment) error {
	device, err := c.publish(t, a)
	if err != nil {
		failure := &storagev1.VolumeError{Time: c.env.Now(), Message: err.Error()}
		if saveErr := c.patch(t, a, "status", func(o api.Object) { o.(*storagev1.VolumeAttachment).Status.AttachError = failure }); saveErr != nil {
			return saveErr
		}
		return fmt.Errorf("failed to attach: %w", err)
	}
	return c.patch(t, a, "status", func(o api.Object) {
		o.(*storagev1.VolumeAttachment).Status = storagev1.VolumeAttachmentStatus{Attached: true, AttachmentMetadata: map[string]string{"devicePath": device}}
	})
}

// publish protects the objects concerned, then calls the driver.
func (c *Controller) publish(t *sim.Task, a *storagev1.VolumeAttachment) (device string, err error) {
	o, ok := c.volumes.Get("", volumeOf(a))
	if !ok {
		return "", fmt.Errorf("persistentvolume %q not found", volumeOf(a))
	}
	pv := o.(*corev1.PersistentVolume)
	if pv.DeletionTimestamp != nil {
		return "", fmt.Errorf("PersistentVolume %q is marked for deletion", pv.Name)
	}
	if controller.LacksFinalizer(pv, c.finalizer) {
		if err := c.patch(t, pv, "", func(o api.Object) { controller.SetFinalizer(api.Meta(o), c.finalizer, true) }); err != nil {
			return "", fmt.Errorf("could not add PersistentVolume finalizer: %w", err)
		}
	}
	id, err := c.nodeID(a.Spec.NodeName)
	if err != nil {
		return "", err
	}
	if controller.LacksFinalizer(a, c.finalizer) {
		err := c.patch(t, a, "", func(o api.Object) {
			m := api.Meta(o)
			controller.SetFinalizer(m, c.finalizer, true)
			m.Annotations = api.With(m.Annotations, nodeID, id)
		})
		if err != nil {
			return "", fmt.Errorf("could not save VolumeAttachment: %w", err)
		}
	}
	return c.disks.Attach(t, c.env.Process, pv.Spec.CSI.VolumeHandle, id, c.attachesTwice || c.disks.IsShared(&pv.Spec))
}

// nodeID is the driver's name for a node.
func (c *Controller) nodeID(node string) (string, error) {
	o, ok := c.csiNodes.Get("", node)
	if !ok {
		return "", fmt.Errorf("csinode.storage.k8s.io %q not found", node)
	}
	drivers := o.(*storagev1.CSINode).Spec.Drivers
	i := slices.IndexFunc(drivers, func(d storagev1.CSINodeDriver) bool { return d.Name == c.disks.Driver })
	if i < 0 {
		return "", fmt.Errorf("CSINode %s does not contain driver %s", node, c.disks.Driver)
	}
	return drivers[i].NodeID, nil
}

// detach has the driver detach a volume, and then lets the VolumeAttachment go.
func (c *Controller) detach(t *sim.Task, a *storagev1.VolumeAttachment) error {
	if o, ok := c.volumes.Get("", volumeOf(a)); ok {
		if err := c.disks.Detach(t, c.env.Process, o.(*corev1.PersistentVolume).Spec.CSI.VolumeHandle, a.Annotations[nodeID]); err != nil {
			failure := &storagev1.VolumeError{Time: c.env.Now(), Message: err.Error()}
			if saveErr := c.patch(t, a, "status", func(o api.Object) { o.(*storagev1.VolumeAttachment).Status.DetachError = failure }); saveErr != nil {
				return saveErr
			}
			return fmt.Errorf("failed to detach: %w", err)
		}
	}
	if a.Status.Attached {
		if err := c.patch(t, a, "status", func(o api.Object) { o.(*storagev1.VolumeAttachment).Status = storagev1.VolumeAttachmentStatus{} }); err != nil {
			return err
		}
	}
	return c.patch(t, a, "", func(o api.Object) { controller.SetFinalizer(api.Meta(o), c.finalizer, false) })
}

// patchBytes is the length of a patch, about.
const patchBytes = 150

// patch changes whatever version of an object is stored.
func (c *Controller) patch(t *sim.Task, o api.Object, subresource string, change func(api.Object)) error {
	r := api.ResourceOf(o)
	body := controller.WithUID(r, o.GetUID(), patchBytes, func(old api.Object) (api.Object, error) {
		next := api.ShallowCopy(old)
		change(next)
		return next, nil
	})
	_, err := client.Patch[api.Object](t, c.client, r, "", o.GetName(), body, subresource)
	return err
}
