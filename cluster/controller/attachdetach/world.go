package attachdetach

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// verifyPeriod is how often upstream compares what it believes with the VolumeAttachments (--attach-detach-reconcile-sync-period).
const verifyPeriod = time.Minute

// attachment is a volume on a node, as far as the controller knows: not from VolumeAttachments, but from the ends of its own operations
// (nodeAttachedTo in upstream's cache/actual_state_of_world.go).
type attachment struct {
	node string
	// confirmed is false after an operation that failed: the volume may be attached or not. That keeps no other node from trying to get
	// it; the driver must refuse if need be.
	confirmed bool
	// reported says that the node's status has to list the volume, and listed that it does.
	reported, listed bool
	leaving          sim.Monotonic // since when the volume should be detached; 0 if it should not
	missed           sim.Monotonic // when the controller notices that somebody else has ended the attachment; 0 if nobody has
}

// remember fills in what a controller that starts can see: volumes that a node's status lists are attached, and those that only have a
// VolumeAttachment may be.
func (c *Controller) remember() {
	names := map[corev1.UniqueVolumeName]string{}
	for _, o := range c.volumes.List("", nil) {
		if source := o.(*corev1.PersistentVolume).Spec.CSI; source != nil {
			names[api.UniqueVolumeName(source)] = o.GetName()
		}
	}
	for _, node := range api.Items[*corev1.Node](c.nodes.List("", nil)) {
		for _, listed := range node.Status.VolumesAttached {
			if name, ok := names[listed.Name]; ok {
				a := c.know(name, node.Name)
				a.confirmed, a.reported, a.listed = true, true, true
				c.add(name)
			}
		}
		delete(c.unproven, node.Name) // Its status says what it has mounted.
	}
	for _, o := range c.attachments.List("", nil) {
		if name := volumeOf(o); c.isVolume(name) {
			c.know(name, o.(*storagev1.VolumeAttachment).Spec.NodeName)
			c.add(name)
		}
	}
}

func (c *Controller) isVolume(name string) bool {
	_, ok := c.volumes.Get("", name)
	return ok
}

func (c *Controller) find(volume, node string) *attachment {
	for _, a := range c.world[volume] {
		if a.node == node {
			return a
		}
	}
	return nil
}

// know returns what is known about a volume on a node. If that is nothing yet, the volume counts as mounted until the node has said
// otherwise.
func (c *Controller) know(volume, node string) *attachment {
	a := c.find(volume, node)
	if a == nil {
		a = &attachment{node: node}
		c.world[volume] = append(c.world[volume], a)
		c.unproven[node] = append(c.unproven[node], volume)
	}
	return a
}

// forget drops an attachment that has ended.
func (c *Controller) forget(volume, node string) {
	left := slices.DeleteFunc(slices.Clone(c.world[volume]), func(a *attachment) bool { return a.node == node })
	if c.world[volume] = left; len(left) == 0 {
		delete(c.world, volume)
	}
}

// holders are the nodes that certainly have a volume.
func (c *Controller) holders(volume string) []string {
	var nodes []string
	for _, a := range c.world[volume] {
		if a.confirmed {
			nodes = append(nodes, a.node)
		}
	}
	return nodes
}

// isMounted reports whether a node uses a volume, as far as its kubelet has told. node is nil if it is gone.
func (c *Controller) isMounted(node *corev1.Node, name string, volume *corev1.PersistentVolume) bool {
	if c.env.Minor() >= 38 { // Only a Node's status counts, so a deleted one has mounted nothing.
		return node != nil && slices.Contains(node.Status.VolumesInUse, api.UniqueVolumeName(volume.Spec.CSI))
	}
	used := c.deleted[name]
	if node != nil {
		used = node.Status.VolumesInUse
	}
	return slices.Contains(c.unproven[name], volume.Name) || slices.Contains(used, api.UniqueVolumeName(volume.Spec.CSI))
}

// proved takes note that a node has said what it has mounted.
func (c *Controller) proved(node string) {
	for _, volume := range c.unproven[node] {
		c.add(volume)
	}
	delete(c.unproven, node)
}

// verify forgets attachments that somebody else has ended, for instance by deleting the VolumeAttachment, at the next of upstream's
// comparisons.
func (c *Controller) verify(t *sim.Task, volume *corev1.PersistentVolume) error {
	now := c.env.Process.Monotonic()
	for _, a := range slices.Clone(c.world[volume.Name]) {
		o, ok := c.attachments.Get("", attachmentName(volume.Spec.CSI, a.node))
		switch {
		case !a.confirmed || c.isPending(volume, a.node) || ok && o.(*storagev1.VolumeAttachment).Status.Attached:
			a.missed = 0
			continue
		case a.missed == 0:
			a.missed = now.Add(verifyPeriod - time.Duration(now)%verifyPeriod)
		}
		if now < a.missed {
			c.addAfter(volume.Name, loopWait, a.missed.Sub(now))
			continue
		}
		c.forget(volume.Name, a.node)
		if err := c.list(t, a.node, api.UniqueVolumeName(volume.Spec.CSI), false); err != nil {
			return err
		}
	}
	return nil
}
