package kubelet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/eviction"
	"github.com/fauxkube/fauxkube/sim"
)

// annotationAttach indicates that the attach-detach controller handles the node's volumes.
const annotationAttach = "volumes.kubernetes.io/controller-managed-attach-detach"

// Delays between attempts to register the node (kubelet_node_status.go).
const (
	registerBackoff    = 100 * time.Millisecond
	registerBackoffMax = 7 * time.Second
)

// networkNotReady is containerd's message while there is no CNI configuration.
const networkNotReady = "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized"

// nodeKeeper registers the node and updates its status. Every ten seconds, it sends the status if it has changed, or if
// the last update was five minutes ago. It skips the computation if nothing can have changed.
type nodeKeeper struct {
	kubelet    *Kubelet
	registered bool
	backoff    time.Duration
	reported   sim.Monotonic // when the status was last sent
	delay      time.Duration // a random delay after a change, so that nodes that change simultaneously do not report simultaneously
	dirty      bool          // whether anything that affects the status has changed
	change     sim.Path      // of the last change that others may wait for
	info       corev1.NodeSystemInfo
	images     []corev1.ContainerImage
	allocates  corev1.ResourceList
	newMachine bool // whether this is the first kubelet on its machine

	resting statusRest
	// sent and took are those of the last report that was really made. unchanged is the node whose report was left out last.
	sent      sim.Monotonic
	took      time.Duration
	unchanged *corev1.Node

	network     bool // result of the last check
	runtimeSeen sim.Monotonic
	checked     bool
	checking    bool
	cordoned    bool
	known       bool // whether the informer has seen the node
	// fastWaits means that the fast checks pause until the node or the runtime changes.
	fastWaits bool
	fastSince sim.Monotonic
	tries     int
}

// prepare computes the data that never changes. Admission needs it before the node is registered.
func (n *nodeKeeper) prepare(k *Kubelet) {
	*n = nodeKeeper{
		kubelet: k, backoff: registerBackoff, dirty: true, fastSince: k.now(),
		info:      systemInfo(k.config.NodeName, k.machine.boots, k.minor()),
		allocates: k.config.allocatable(k.config.Capacity),
	}
	n.newMachine, k.machine.used = !k.machine.used, true
	n.info = likeInfo(n.info, k.config.Like, k.config.Existing != nil && k.machine.boots == 1)
	n.imagesChanged()
	n.checkRuntime()
}

func (n *nodeKeeper) start(k *Kubelet) {
	if k.continues() {
		n.done()
		return
	}
	n.register()
	k.process.For(runtimeCheck).After(fastStatusPeriod, n.fast)
}

// register creates the node, or uses the existing one.
func (n *nodeKeeper) register() {
	k := n.kubelet
	wait := n.backoff
	n.backoff = min(2*n.backoff, registerBackoffMax)
	k.process.For(registration).After(wait, func() {
		node, events := k.initialNode()
		k.nodeEvents(events)
		r := &api.Request{Verb: api.VerbCreate, Resource: api.Nodes, Name: k.config.NodeName, Object: node}
		k.client.Start(r, func(_ *api.Response, err error) {
			switch {
			case err == nil:
				n.done()
			case apierrors.IsAlreadyExists(err):
				n.takeOver()
			default:
				n.register()
			}
		})
	})
}

func (n *nodeKeeper) done() {
	n.registered = true
	n.sync()
}

// initialNode returns the node as this kubelet creates it, and the reasons of the events to record.
func (k *Kubelet) initialNode() (*corev1.Node, []string) {
	node := k.config.withoutStatus()
	facts := k.node.facts(&node.Status)
	status, events := facts.apply(&node.Status)
	node.Status = status
	return node, events
}

// ownNode returns the node from the informer, or as this kubelet would create it.
func (k *Kubelet) ownNode() *corev1.Node {
	if o, ok := k.informers.node.Get("", k.config.NodeName); ok {
		return o.(*corev1.Node)
	}
	node, _ := k.initialNode()
	return node
}

// nodeEvents records events about changes of the node's status.
func (k *Kubelet) nodeEvents(reasons []string) {
	for _, reason := range reasons {
		k.record(k.nodeRef, corev1.EventTypeNormal, reason, fmt.Sprintf("Node %s status is now: %s", k.config.NodeName, reason))
	}
}

// facts collects the data from which the status is computed.
func (n *nodeKeeper) facts(old *corev1.NodeStatus) *facts {
	k := n.kubelet
	f := &facts{
		info: n.info, images: n.images, now: k.wall(), notReady: n.complaints(),
		volumesInUse: k.disks.inUse(), memoryPressure: k.pressure.manager.Has(eviction.MemoryPressure),
		diskPressure: k.pressure.manager.Has(eviction.DiskPressure), pidPressure: k.pressure.manager.Has(eviction.PIDPressure),
	}
	f.capacity, f.allocatable = n.resources(old)
	if k.config.NodeIP != "" {
		f.addresses = append(f.addresses, corev1.NodeAddress{Type: corev1.NodeInternalIP, Address: k.config.NodeIP})
	}
	f.addresses = append(f.addresses, corev1.NodeAddress{Type: corev1.NodeHostName, Address: k.config.NodeName})
	f.keepsAddresses = k.config.ExternalCloud
	f.keepConditions(k.config.Existing)
	return f
}

// complaints returns the reasons why the node is not ready.
func (n *nodeKeeper) complaints() []string {
	var out []string
	if !n.checked {
		out = append(out, "container runtime status check may not have completed yet")
	} else if n.kubelet.now().Sub(n.runtimeSeen) >= runtimeTimeout && !n.kubelet.runtime.Up() {
		out = append(out, "container runtime is down")
	}
	if message := n.kubelet.networkError(); message != "" {
		out = append(out, message)
	}
	if message := n.kubelet.existingComplaint(); message != "" {
		out = append(out, message)
	}
	if n.kubelet.shuttingDown {
		out = append(out, shutdownUnreadyWhy)
	}
	return out
}

// networkError returns the reason why pods cannot get a network, or "".
func (k *Kubelet) networkError() string {
	if k.node.network {
		return ""
	}
	return networkNotReady
}

// checkRuntime checks the state of the runtime. Upstream does this every five seconds. Here, it only happens if the
// state has changed or the runtime does not respond.
func (n *nodeKeeper) checkRuntime() {
	k := n.kubelet
	n.checking = false
	if !k.runtime.Up() {
		n.changed()
		n.planCheck()
		return
	}
	n.runtimeSeen, n.checked = k.now(), true
	if ready := k.runtime.NetworkReady(); ready != n.network {
		n.kubelet.wakeAll()
		n.network = ready
		n.changed()
	}
}

func (n *nodeKeeper) planCheck() {
	if !n.checking {
		n.checking = true
		n.kubelet.process.For(runtimeCheck).After(n.kubelet.untilTick(runtimePeriod), n.checkRuntime)
	}
}

// runtimeChanged is called when containerd or its network has started or stopped.
func (k *Kubelet) runtimeChanged() {
	n := &k.node
	if k.runtime.Up() || n.checked && !n.checking {
		n.runtimeSeen = max(n.runtimeSeen, k.lastTick(runtimePeriod))
	}
	n.planCheck()
	n.resumeFast()
}

// imagesChanged is called after an image has been pulled.
func (n *nodeKeeper) imagesChanged() {
	n.images = imageList(n.kubelet.runtime.Images(), n.kubelet.runtime.Catalogue())
	n.outdate()
	n.kubelet.loadChanged()
}

// fast checks every 100 ms whether the node has become ready, in order to report it immediately. It stops when that has
// happened once.
func (n *nodeKeeper) fast() {
	k := n.kubelet
	if k.now().Sub(n.fastSince) >= fastStatusLimit {
		return
	}
	o, ok := k.informers.node.Get("", k.config.NodeName)
	if ok && n.fastStep(o.(*corev1.Node)) {
		return
	}
	if n.fastWaits = !ok || !n.network && k.runtime.Up(); !n.fastWaits {
		k.process.For(runtimeCheck).After(fastStatusPeriod, n.fast)
	}
}

// resumeFast schedules the next of the fast checks, if they pause.
func (n *nodeKeeper) resumeFast() {
	if k := n.kubelet; n.fastWaits {
		n.fastWaits = false
		k.process.For(runtimeCheck).After(fastStatusPeriod-k.now().Sub(n.fastSince)%fastStatusPeriod, n.fast)
	}
}

func (n *nodeKeeper) fastStep(node *corev1.Node) bool {
	if api.IsNodeReady(node) {
		return true
	}
	n.checkRuntime()
	if len(n.complaints()) > 0 || !n.registered {
		return false
	}
	n.update(node, nil)
	return true
}

// changed records a change for the next update of the status.
func (n *nodeKeeper) changed() {
	n.change = n.kubelet.process.Path()
	n.outdate()
}

// outdate makes the next update compute the status.
func (n *nodeKeeper) outdate() {
	n.dirty = true
	n.resting.End()
}

func nodeDue(_ uint64, ref any) {
	n := &ref.(*Kubelet).node
	n.resting.expire()
	n.sync()
}

// sync updates the node's status.
func (n *nodeKeeper) sync() {
	if !n.dirty && !n.due() {
		n.rest()
		return
	}
	n.kubelet.process.Waited(n.change, nodeUpdate)
	n.tries = 0
	n.try()
}

// try updates the status based on the informer's version of the node, or, after a failure, on one read from the API.
func (n *nodeKeeper) try() {
	k := n.kubelet
	if n.tries == 0 {
		if o, ok := k.informers.node.Get("", k.config.NodeName); ok {
			n.update(o.(*corev1.Node), n.answered)
			return
		}
		n.answered(errCancelled)
		return
	}
	k.heartbeat.Start(&api.Request{Verb: api.VerbGet, Resource: api.Nodes, Name: k.config.NodeName}, func(r *api.Response, err error) {
		if err != nil {
			n.answered(err)
			return
		}
		n.update(r.Object.(*corev1.Node), n.answered)
	})
}

func (n *nodeKeeper) answered(err error) {
	n.tries++
	if err == nil || n.tries >= statusRetries {
		n.rest()
		return
	}
	n.try()
}

// due reports whether the status must be sent even if it has not changed.
func (n *nodeKeeper) due() bool {
	return n.reported == 0 || n.kubelet.now() >= n.reportDue()
}

func (n *nodeKeeper) reportDue() sim.Monotonic {
	return n.reported.Add(n.kubelet.settings.NodeStatusReportFrequency + n.delay)
}

// update computes the status and sends it if necessary. done may be nil.
func (n *nodeKeeper) update(node *corev1.Node, done func(error)) {
	finish := func(err error) {
		if done != nil {
			done(err)
		}
	}
	if !n.dirty && !n.due() {
		finish(nil)
		return
	}
	if !n.dirty && node == n.unchanged && n.skipReport(node, finish) {
		return
	}
	k := n.kubelet
	n.unchanged = nil
	next, events := n.facts(&node.Status).apply(&node.Status)
	n.dirty, n.change = len(n.complaints()) > 0 && !k.runtime.Up(), sim.Path{}
	changed := nodeStatusChanged(&node.Status, &next)
	if !changed && !n.due() {
		finish(nil)
		return
	}
	if !changed && n.reported != 0 && n.skipReport(node, finish) {
		return
	}
	k.nodeEvents(events)
	n.delay = 0
	if changed || n.reported == 0 {
		every := k.settings.NodeStatusReportFrequency
		n.delay = k.process.DrawNext(k.key.Text("report")).Within(every) - every/2
	}
	r := &api.Request{Verb: api.VerbPatch, Resource: api.Nodes, Subresource: "status", Name: node.Name, Patch: nodePatch(&node.Status, next)}
	sent := k.now()
	k.heartbeat.Start(r, func(_ *api.Response, err error) {
		if err == nil {
			n.resting.End() // A fast update can change when the next report is due.
			n.reported, n.sent, n.took = k.now(), sent, k.now().Sub(sent)
		} else {
			n.outdate()
		}
		finish(err)
	})
}

// Lengths of the parts of a node status patch in bytes, measured with a real kubelet.
const (
	nodePatchBase      = 190
	nodePatchCondition = 210
	nodePatchImage     = 180
	nodePatchRest      = 900
)

// nodePatch returns the strategic merge patch that changes the node's status. It does not affect conditions and resources owned by
// others.
func nodePatch(old *corev1.NodeStatus, next corev1.NodeStatus) *api.PatchBody {
	size := nodePatchBase + 4*nodePatchCondition
	if len(old.Images) != len(next.Images) {
		size += nodePatchImage * len(next.Images)
	}
	if len(old.Capacity) != len(next.Capacity) {
		size += nodePatchRest
	}
	return &api.PatchBody{Type: types.StrategicMergePatchType, SizeBytes: size, Apply: func(o api.Object) (api.Object, error) {
		before := o.(*corev1.Node)
		n := api.Shallow(before)
		n.Status = next
		n.Status.Capacity = patchResources(before.Status.Capacity, old.Capacity, next.Capacity)
		n.Status.Allocatable = patchResources(before.Status.Allocatable, old.Allocatable, next.Allocatable)
		n.Status.VolumesAttached = before.Status.VolumesAttached
		n.Status.Conditions = nil
		for _, c := range next.Conditions {
			if is := api.NodeCondition(before, c.Type); is == nil || api.IsOfKubelet(c.Type) {
				n.Status.Conditions = append(n.Status.Conditions, c)
			} else {
				n.Status.Conditions = append(n.Status.Conditions, *is)
			}
		}
		for _, c := range before.Status.Conditions {
			if !slices.ContainsFunc(next.Conditions, func(n corev1.NodeCondition) bool { return n.Type == c.Type }) {
				n.Status.Conditions = append(n.Status.Conditions, c)
			}
		}
		return n, nil
	}}
}

// nodeSeen is called for every version of the node.
func (k *Kubelet) nodeSeen(node *corev1.Node) {
	n := &k.node
	n.resumeFast()
	if !n.known {
		n.known = true
		k.mirrorAll()
	}
	k.disks.register(node)
	k.resumeMounts()
	k.publishDevices(node)
	if cidr := podCIDR(node); cidr != "" {
		k.setPodCIDR(cidr)
	}
	// If another component has changed the status, for example to Unknown, correct it at the next update.
	if c := api.NodeCondition(node, corev1.NodeReady); c == nil || (c.Status == corev1.ConditionTrue) != (len(n.complaints()) == 0) {
		n.outdate()
	}
	for _, t := range []corev1.NodeConditionType{corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure} {
		if c := api.NodeCondition(node, t); c == nil || c.Status == corev1.ConditionUnknown {
			n.outdate()
		}
	}
	if !n.dirty && n.resourcesDiffer(&node.Status) {
		n.outdate()
	}
	if n.cordoned != node.Spec.Unschedulable {
		n.cordoned = node.Spec.Unschedulable
		reason := "NodeSchedulable"
		if n.cordoned {
			reason = "NodeNotSchedulable"
		}
		k.nodeEvents([]string{reason})
	}
}

func podCIDR(node *corev1.Node) string {
	if len(node.Spec.PodCIDRs) > 0 {
		return node.Spec.PodCIDRs[0]
	}
	return node.Spec.PodCIDR
}

func (k *Kubelet) setPodCIDR(cidr string) {
	if strings.TrimSpace(cidr) == "" {
		return
	}
	before := k.runtime.NetworkReady()
	if err := k.runtime.SetPodCIDR(cidr); err != nil {
		k.record(k.nodeRef, corev1.EventTypeWarning, "InvalidPodCIDR", err.Error())
		return
	}
	if k.runtime.NetworkReady() != before {
		k.runtimeChanged()
	}
}
