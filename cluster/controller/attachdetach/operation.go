package attachdetach

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

const (
	// driverTimeout is how long an operation waits for the driver (csiTimeout in pkg/volume/csi). The driver goes on after that.
	driverTimeout = 2 * time.Minute
	// firstLook and longestLook bound the time between two looks at a VolumeAttachment. Each is 5 % longer than the one before, and up
	// to a tenth is added at random (waitForVolumeAttachDetachStatusWithLister in pkg/volume/csi/csi_attacher.go).
	firstLook, longestLook = 500 * time.Millisecond, 7 * time.Second
	// firstPause and longestPause bound the time between a failure and the next attempt
	// (pkg/util/goroutinemap/exponentialbackoff).
	firstPause, longestPause = 500 * time.Millisecond, 2*time.Minute + 2*time.Second
)

// kind is what an operation does, as its messages call it.
type kind string

const (
	attaching kind = "attach"
	detaching kind = "detach"
)

// operation attaches or detaches a volume. One that has failed is kept: another of its kind has to pause first, one of the other kind
// has not (pkg/volume/util/nestedpendingoperations).
type operation struct {
	kind    kind
	pending bool
	failed  sim.Monotonic
	pause   time.Duration
}

// left is how long the pause still lasts.
func (o *operation) left(now sim.Monotonic) time.Duration { return max(o.pause-now.Sub(o.failed), 0) }

// operationKey names what only one operation at a time may work on: a volume, or a volume on one node if several may have it.
func operationKey(volume *corev1.PersistentVolume, node string) string {
	if isShared(volume) {
		return volume.Name + "/" + node
	}
	return volume.Name
}

// isPending reports whether an operation is under way that excludes others of the volume on the node.
func (c *Controller) isPending(volume *corev1.PersistentVolume, node string) bool {
	o := c.operations[operationKey(volume, node)]
	return o != nil && o.pending
}

// mustPause reports whether the last operation of a kind has failed a moment ago, and brings the volume back after the pause.
func (c *Controller) mustPause(volume *corev1.PersistentVolume, node string, k kind) bool {
	o := c.operations[operationKey(volume, node)]
	if o == nil || o.kind != k {
		return false
	}
	left := o.left(c.env.Process.Monotonic())
	if left > 0 {
		c.addAfter(volume.Name, operationRetry, left)
	}
	return left > 0
}

// begin starts an operation in a task of its own, at whose end the volume is looked at again.
func (c *Controller) begin(volume *corev1.PersistentVolume, node string, k kind, work func(*sim.Task) error) {
	key, p := operationKey(volume, node), c.env.Process
	o := c.operations[key]
	if o == nil {
		o = &operation{kind: k}
		c.operations[key] = o
	} else if o.left(p.Monotonic()) > 0 {
		*o = operation{kind: k}
	}
	o.pending = true
	p.Go("attachdetach "+string(k), func(t *sim.Task) {
		if err := work(t); err == nil {
			delete(c.operations, key)
		} else {
			o.pending, o.failed, o.pause = false, p.Monotonic(), min(max(2*o.pause, firstPause), longestPause)
		}
		c.add(volume.Name)
	})
}

// await looks at a VolumeAttachment again and again until the driver has done its work, or has failed.
func (c *Controller) await(t *sim.Task, volume *corev1.PersistentVolume, k kind, look func() (done bool, err error)) error {
	end := c.env.Process.Monotonic().Add(driverTimeout)
	luck := c.env.Process.DrawNext(sim.NewKey("attachment checks").Text(volume.Name))
	for looks, pause := 0, firstLook; ; looks, pause = looks+1, min(pause*105/100, longestLook) {
		next := pause + luck.Of(sim.Key(looks)).Within(pause/10)
		left := end.Sub(c.env.Process.Monotonic())
		t.For(attachmentCheck).Sleep(min(next, left))
		if next >= left {
			return fmt.Errorf("timed out waiting for external-attacher of %s CSI driver to %s volume %s", driverOf(volume, k), k, volume.Spec.CSI.VolumeHandle)
		}
		if done, err := look(); done || err != nil {
			return err
		}
	}
}

// driverOf is the driver's name in messages. When upstream detaches, it doesn't know it.
func driverOf(volume *corev1.PersistentVolume, k kind) string {
	if k == detaching {
		return "unknown"
	}
	return volume.Spec.CSI.Driver
}
