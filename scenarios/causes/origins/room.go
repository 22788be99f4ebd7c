package origins

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// occupant is a workload with the share of a node that it requests.
type occupant struct {
	workload api.Object
	share    float64
}

// whyNoRoom says why a node has no room for the pod of a decision: another workload takes much of it. It is nil otherwise.
func (t *Tracer) whyNoRoom(node string, d *decision.Recorded) *chain {
	if d.Field == decision.PortsField {
		return t.whyPortTaken(node, d)
	}
	const notable = 0.2 // Less than that of a node keeps hardly any pod from it.
	largest := t.occupants(d.At)[node]
	victim, isPod := t.LastKnown(d.About, d.At).(*corev1.Pod)
	if !isPod || largest.share < notable || largest.workload.GetUID() == t.Top(victim, d.At).GetUID() ||
		shareOf(victim, t.Get(decision.Node(node), d.At).(*corev1.Node)) > 1 { // The empty node would be too small too.
		return nil
	}
	takes := link{At: d.At, About: decision.Of(largest.workload), Text: "takes the most room on " + node}
	return t.whoSetRequests(largest.workload, d).thenIfAny(takes).withLasts(true)
}

// whyPortTaken says which other workload has a host port that the pod of a decision needs on a node. It is nil if none has.
func (t *Tracer) whyPortTaken(node string, d *decision.Recorded) *chain {
	victim := t.LastKnown(d.About, d.At)
	wanted := values.LeavesOf(t.trees.Of(victim), "", decision.ContainerField(d.About, "", "ports.hostPort"))
	for _, pod := range api.Items[*corev1.Pod](t.List(api.Pods, "", nil, d.At)) {
		if pod.Spec.NodeName != node || api.IsPodTerminal(pod) || t.Top(pod, d.At).GetUID() == t.Top(victim, d.At).GetUID() {
			continue
		}
		ports := decision.ContainerField(decision.Of(pod), "", "ports.hostPort")
		taken := values.LeavesOf(t.trees.Of(pod), "", ports)
		if slices.ContainsFunc(taken, func(l values.Leaf) bool { return slices.Contains(wanted, l) }) {
			holder := link{At: d.At, About: decision.Of(pod), Text: "has that port on " + node}
			return t.whoSet(ports, d).thenIfAny(holder).withLasts(true)
		}
	}
	return nil
}

// occupants returns the largest occupant of each node.
func (t *Tracer) occupants(at sim.Time) map[string]occupant {
	if known := t.largest[at]; known != nil {
		return known
	}
	type place struct {
		node     string
		workload decision.Object
	}
	shares, largest := map[place]float64{}, map[string]occupant{}
	for _, pod := range api.Items[*corev1.Pod](t.List(api.Pods, "", nil, at)) {
		n, exists := t.Get(decision.Node(pod.Spec.NodeName), at).(*corev1.Node)
		if !exists || api.IsPodTerminal(pod) {
			continue
		}
		top := t.Top(pod, at)
		p := place{n.Name, decision.Of(top)}
		shares[p] += shareOf(pod, n)
		if shares[p] > largest[n.Name].share {
			largest[n.Name] = occupant{top, shares[p]}
		}
	}
	t.largest[at] = largest
	return largest
}

// whoSetRequests says who has last changed how much a workload takes.
func (t *Tracer) whoSetRequests(o api.Object, d *decision.Recorded) *chain {
	name := decision.Of(o)
	requests := decision.ContainerField(name, "", "resources.requests")
	requests.OfTemplate = name.Resource != api.Pods
	return newest(t.whoSet(requests, d), t.whoSet(decision.Field(name, "spec.replicas"), d))
}

// shareOf returns the greatest share of a node's resources that a pod requests.
func shareOf(pod *corev1.Pod, n *corev1.Node) (most float64) {
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		for name, amount := range c.Resources.Requests { //sim:unordered a maximum
			if total := n.Status.Allocatable[name]; !total.IsZero() {
				most = max(most, amount.AsApproximateFloat64()/total.AsApproximateFloat64())
			}
		}
	}
	return most
}
