package attachdetach

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

var (
	loopWait        = sim.TimerWait("the loop of the attach/detach controller", "")
	attachmentCheck = sim.TimerWait("the check of a VolumeAttachment", "")
	operationRetry  = sim.TimerWait("the back-off after a failed attach or detach", "")
	forcedDetach    = sim.TimerWait("the wait for a node to unmount a volume before it is detached by force", "")
)

const (
	// loopPeriod is how often upstream compares the states (DefaultTimerConfig.ReconcilerLoopPeriod).
	loopPeriod = 100 * time.Millisecond
	// syncs is how many volumes are looked at at once. Upstream does it one by one, but waits for nothing except writes to nodes.
	syncs = 50
)

// byNode is the index of VolumeAttachments.
const byNode = "node"

// Controller is the persistentvolume-attach-detach-controller.
type Controller struct {
	// detached is the critical path of the last deletion of a VolumeAttachment.
	detached sim.Path
	env      *controller.Env
	client   *client.Client
	recorder *client.Recorder
	queue    *client.WorkQueue[string] // names of PersistentVolumes
	cost     host.Op
	points   points

	pods, nodes, claims, volumes, drivers, attachments *client.Informer

	world      map[string][]*attachment // by volume
	operations map[string]*operation    // those under way, and those that failed last
	conflicts  map[string][]string      // by volume: nodes whose pods were told that another node has it
	claimless  map[string]*claimless    // by volume

	unproven map[string][]string                  // by node: volumes that count as mounted until its status changes
	deleted  map[string][]corev1.UniqueVolumeName // by deleted node that had volumes: those that it used

	phase time.Duration // of the loop that compares the states

	// Planted bugs.
	attachesTwice, forcesHealthy, listsOnce bool
}

// New returns a controller that has not been started.
func New() controller.Controller {
	return &Controller{
		world: map[string][]*attachment{}, operations: map[string]*operation{}, conflicts: map[string][]string{},
		unproven: map[string][]string{}, deleted: map[string][]corev1.UniqueVolumeName{}, claimless: map[string]*claimless{},
	}
}

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env, c.points = env, pointsIn(env.Process)
	c.attachesTwice = env.Planted("attachdetach/attaches-twice")
	c.forcesHealthy, c.listsOnce = env.Planted("attachdetach/forces-healthy"), env.Planted("attachdetach/lists-once")
	c.phase = loopPeriod - env.Process.FirstWait("attachdetach", loopPeriod)
	c.client = env.NewClient("attachdetach-controller")
	c.recorder = env.Recorder(c.client, "attachdetach-controller")
	c.queue = client.NewWorkQueue[string](env.Process, "attachdetach", client.QueueConfig{})
	c.cost = env.Process.Op("kcm.attachdetach.sync")
	c.pods = env.Informers.For(api.Pods, client.Options{})
	c.nodes = env.Informers.For(api.Nodes, client.Options{})
	c.claims = env.Informers.For(api.PersistentVolumeClaims, client.Options{})
	c.volumes = env.Informers.For(api.PersistentVolumes, client.Options{})
	c.drivers = env.Informers.For(api.CSIDrivers, client.Options{})
	c.attachments = env.Informers.For(api.VolumeAttachments, client.Options{})
	controller.AddClaimIndex(c.pods)
	c.attachments.AddIndex(byNode, func(o api.Object) []string { return []string{o.(*storagev1.VolumeAttachment).Spec.NodeName} })
	c.watch()
	loop := controller.Workers[string]{Name: "attachdetach", Queue: c.queue, Count: syncs, OnDemand: true, Sync: c.sync}
	synced := env.Synced(c.pods, c.nodes, c.claims, c.volumes, c.drivers, c.attachments)
	loop.Run(env.Process, func(t *sim.Task) bool {
		if !synced(t) {
			return false
		}
		c.remember()
		return true
	})
}

// watch queues the volumes that a change may concern.
func (c *Controller) watch() {
	each := func(f func(api.Object)) client.Handler {
		return client.Handler{Add: f, Update: func(_, o api.Object) { f(o) }, Delete: f}
	}
	c.pods.OnEvent(each(c.podChanged))
	claims := each(func(o api.Object) { c.add(o.(*corev1.PersistentVolumeClaim).Spec.VolumeName) })
	claims.Delete = c.claimRemoved
	c.claims.OnEvent(claims)
	ended := func(o api.Object) {
		if !o.(*storagev1.VolumeAttachment).Status.Attached {
			c.add(volumeOf(o))
		}
	}
	c.attachments.OnEvent(client.Handler{
		Update: func(before, after api.Object) {
			if before.(*storagev1.VolumeAttachment).Status.Attached {
				ended(after)
			}
		},
		Delete: func(o api.Object) {
			c.detached = c.env.Process.Path()
			c.add(volumeOf(o))
		},
	})
	c.nodes.OnEvent(client.Handler{
		Add: func(o api.Object) {
			delete(c.deleted, o.GetName())
			c.proved(o.GetName())
			c.nodeAdded(o)
		},
		Update: func(before, after api.Object) {
			c.proved(after.GetName())
			if before.GetUID() != after.GetUID() { // It was deleted and created again in between.
				c.nodeAdded(after)
				return
			}
			if matters(before.(*corev1.Node), after.(*corev1.Node)) {
				c.nodeChanged(after)
			}
		},
		Delete: func(o api.Object) {
			c.proved(o.GetName())
			if len(c.attachments.ByIndex(byNode, o.GetName())) > 0 {
				c.deleted[o.GetName()] = o.(*corev1.Node).Status.VolumesInUse
			}
			c.nodeChanged(o)
		},
	})
}

// add queues a volume for the next turn.
func (c *Controller) add(volume string) { c.addAfter(volume, loopWait, 0) }

// addAfter queues a volume for the first turn after a while.
func (c *Controller) addAfter(volume string, why *sim.Wait, d time.Duration) {
	if volume != "" {
		then := time.Duration(c.env.Process.Monotonic()) + d + c.phase
		c.queue.Delay(volume, why, d+loopPeriod-then%loopPeriod)
	}
}

func (c *Controller) podChanged(o api.Object) {
	pod := o.(*corev1.Pod)
	if pod.Spec.NodeName == "" {
		return
	}
	for i := range pod.Spec.Volumes {
		if name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i]); name != "" {
			if claim, ok := c.claims.Get(pod.Namespace, name); ok {
				c.add(claim.(*corev1.PersistentVolumeClaim).Spec.VolumeName)
			}
		}
	}
}

// nodeAdded also has the node's status list its volumes again: a node that registers anew has lost the list (kubernetes 37586).
func (c *Controller) nodeAdded(o api.Object) {
	for _, order := range c.attachments.ByIndex(byNode, o.GetName()) {
		if a := c.find(volumeOf(order), o.GetName()); a != nil && !c.listsOnce {
			a.listed = false
		}
	}
	c.nodeChanged(o)
}

func (c *Controller) nodeChanged(o api.Object) {
	for _, a := range c.attachments.ByIndex(byNode, o.GetName()) {
		c.add(volumeOf(a))
	}
}

// matters reports whether a change of a node decides about its volumes.
func matters(before, after *corev1.Node) bool {
	return !slices.Equal(before.Status.VolumesInUse, after.Status.VolumesInUse) || api.IsNodeReady(before) != api.IsNodeReady(after) ||
		isOutOfService(before) != isOutOfService(after)
}

func volumeOf(o api.Object) string {
	return api.Deref(o.(*storagev1.VolumeAttachment).Spec.Source.PersistentVolumeName, "")
}

// sync brings a volume to the nodes that need it: first it detaches, then it attaches.
func (c *Controller) sync(t *sim.Task, name string) error {
	c.reviewClaimless(name)
	o, ok := c.volumes.Get("", name)
	if !ok || !c.isAttachable(o.(*corev1.PersistentVolume)) {
		return nil
	}
	volume := o.(*corev1.PersistentVolume)
	c.env.Process.Compute(t, c.cost, 1)
	needed := c.neededBy(volume)
	if told := slices.DeleteFunc(c.conflicts[name], func(node string) bool { return needed.on(node) == nil }); len(told) > 0 {
		c.conflicts[name] = told
	} else {
		delete(c.conflicts, name)
	}
	if err := c.verify(t, volume); err != nil {
		return err
	}
	for _, a := range slices.Clone(c.world[name]) {
		if needed.on(a.node) != nil || c.attachesTwice && len(needed) > 0 && !needed.isMet(c.holders(name)) {
			continue
		}
		if err := c.detach(t, volume, a); err != nil {
			return err
		}
	}
	c.shuffle(volume, needed)
	for _, need := range needed {
		c.attach(volume, need)
	}
	return c.report(t, volume)
}

// shuffle puts nodes in a random order, as upstream's maps do: after a failure on one node, another one may get the volume.
func (c *Controller) shuffle(volume *corev1.PersistentVolume, n needs) {
	for i := len(n) - 1; i > 0; i-- {
		j := c.env.Process.DrawNext(sim.NewKey("attachment order").Text(volume.Name)).Below(int64(i + 1))
		n[i], n[j] = n[j], n[i]
	}
}

// isAttachable reports whether a volume must be attached: a CSI volume, unless its driver says otherwise.
func (c *Controller) isAttachable(volume *corev1.PersistentVolume) bool {
	if volume.Spec.CSI == nil {
		return false
	}
	driver, ok := c.drivers.Get("", volume.Spec.CSI.Driver)
	return !ok || api.Deref(driver.(*storagev1.CSIDriver).Spec.AttachRequired, true)
}

// usersOf returns the pods that name the claim of a volume.
func (c *Controller) usersOf(volume *corev1.PersistentVolume) []*corev1.Pod {
	ref := volume.Spec.ClaimRef
	if ref == nil {
		return nil
	}
	o, ok := c.claims.Get(ref.Namespace, ref.Name)
	if !ok || o.GetUID() != ref.UID || o.(*corev1.PersistentVolumeClaim).Spec.VolumeName != volume.Name {
		return nil
	}
	return controller.PodsOfClaim(c.pods, o.(*corev1.PersistentVolumeClaim))
}

// neededBy returns the nodes that a volume must be attached to, with the pods that need it there.
func (c *Controller) neededBy(volume *corev1.PersistentVolume) needs {
	pods := c.usersOf(volume)
	if left := c.claimless[volume.Name]; left != nil {
		pods = slices.Concat(pods, left.pods)
	}
	return needsOf(pods, func(node string) bool {
		if _, wasManaged := c.deleted[node]; wasManaged {
			return true // Until the pod garbage collector deletes its pods.
		}
		n, ok := c.nodes.Get("", node)
		return ok && n.GetAnnotations()[managed] != ""
	})
}
