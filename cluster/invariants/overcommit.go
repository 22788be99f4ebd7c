package invariants

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// overcommit tracks the requests of the pods on each node, and compares them with the node's allocatable resources
// whenever the scheduler binds a pod.
//
// Exceptions: the scheduler immediately knows its own decisions, but not those of others, such as static pods, pods
// created with a nodeName, and pods bound by another scheduler. It may also learn late that a node's resources have
// decreased, or that a binding without a response has succeeded. The kubelet rejects pods that do not fit. The check
// does not apply to a scheduler without the plugin NodeResourcesFit. GPUs are checked separately on the nodes.
type overcommit struct {
	*Checker
	broken report
	nodes  map[string]*load
	// paused guards all bindings, unsteady those to nodes that others have changed.
	paused, unsteady func() bool
}

// load contains the requests of the pods on a node that have not terminated.
type load struct {
	demand
	// foreign is the last time at which a pod was added by others or the node's resources decreased.
	foreign sim.Time
}

// demand contains an amount of each resource that all nodes have.
type demand struct{ milliCPU, memoryBytes, storageBytes, pods int64 }

func checkOvercommit(c *Checker, broken report) {
	if c.config.Unfiltered {
		c.disable()
		return
	}
	o := &overcommit{Checker: c, broken: broken, nodes: map[string]*load{}}
	o.paused, o.unsteady = c.pausedBy(c.newLeader(&c.schedulers), c.unanswered(&c.schedulers, schedulerUser)), c.pausedBy(c.unsteady(&c.schedulers, steadyAfter))
	on(c, api.Pods, o.podChanged)
	on(c, api.Nodes, o.nodeChanged)
}

func (o *overcommit) of(node string) *load {
	l := o.nodes[node]
	if l == nil {
		l = &load{}
		o.nodes[node] = l
	}
	return l
}

func (o *overcommit) podChanged(old, new *corev1.Pod) {
	was, is := runsOn(old), runsOn(new)
	if was == is {
		if is != "" && old.Generation != new.Generation { // It may have been resized.
			o.of(is).add(old, -1)
			o.of(is).add(new, 1)
		}
		return
	}
	if was != "" {
		l := o.of(was)
		l.add(old, -1)
	}
	if is == "" {
		return
	}
	l := o.of(is)
	l.add(new, 1)
	if !o.by(schedulerUser) {
		l.foreign = o.now
		return
	}
	if o.paused() {
		return
	}
	if l.foreign > 0 && (o.now.Sub(l.foreign) <= staleness || o.unsteady()) {
		return // A scheduler that sees changes late still knows its own decisions.
	}
	if node, ok := o.config.Store.Get(api.Nodes, is); ok {
		if excess := l.over(node.(*corev1.Node), requestsOf(new)); excess != "" {
			o.broken(new, "it was bound to %s, whose pods now request %s", is, excess)
		}
	}
}

// runsOn returns the node whose resources a pod uses, or "".
func runsOn(pod *corev1.Pod) string {
	if pod == nil || api.IsPodTerminal(pod) {
		return ""
	}
	return pod.Spec.NodeName
}

func (o *overcommit) nodeChanged(old, new *corev1.Node) {
	switch {
	case new == nil:
		if l := o.nodes[old.Name]; l != nil && l.pods == 0 {
			delete(o.nodes, old.Name)
		}
	case old != nil && offerOf(new).lessThan(offerOf(old)):
		o.of(new.Name).foreign = o.now
	}
}

func (d *demand) add(pod *corev1.Pod, sign int64) {
	r := requestsOf(pod)
	d.milliCPU += sign * r.milliCPU
	d.memoryBytes += sign * r.memoryBytes
	d.storageBytes += sign * r.storageBytes
	d.pods += sign
}

// requestsOf returns a pod's requests. It uses upstream's function for pods with init containers or pod-level
// resources.
func requestsOf(pod *corev1.Pod) (d demand) {
	if len(pod.Spec.InitContainers) > 0 || pod.Spec.Resources != nil || pod.Spec.Overhead != nil {
		return demandOf(resource.PodRequests(pod, resource.PodResourcesOptions{}))
	}
	for i := range pod.Spec.Containers {
		r := demandOf(pod.Spec.Containers[i].Resources.Requests)
		d.milliCPU += r.milliCPU
		d.memoryBytes += r.memoryBytes
		d.storageBytes += r.storageBytes
	}
	return d
}

func demandOf(l corev1.ResourceList) (d demand) {
	if len(l) > 0 {
		d = demand{l.Cpu().MilliValue(), l.Memory().Value(), l.StorageEphemeral().Value(), l.Pods().Value()}
	}
	return d
}

func offerOf(node *corev1.Node) demand { return demandOf(node.Status.Allocatable) }

// lessThan reports whether the amount of any resource is lower.
func (d demand) lessThan(o demand) bool {
	return d.milliCPU < o.milliCPU || d.memoryBytes < o.memoryBytes || d.storageBytes < o.storageBytes || d.pods < o.pods
}

// over describes the resources that a pod requests and whose total requests exceed the node's allocatable amounts. Others
// may exceed them because of resizes that are deferred.
func (d *demand) over(node *corev1.Node, pod demand) string {
	var excess []string
	offer := offerOf(node)
	for _, r := range []struct {
		name                string
		wanted, used, offer int64
	}{
		{"thousandths of a CPU", pod.milliCPU, d.milliCPU, offer.milliCPU}, {"bytes of memory", pod.memoryBytes, d.memoryBytes, offer.memoryBytes},
		{"bytes of ephemeral storage", pod.storageBytes, d.storageBytes, offer.storageBytes}, {"places for pods", 1, d.pods, offer.pods},
	} {
		if r.wanted > 0 && r.used > r.offer {
			excess = append(excess, fmt.Sprintf("%d %s of %d", r.used, r.name, r.offer))
		}
	}
	return strings.Join(excess, ", ")
}
