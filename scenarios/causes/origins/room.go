package origins

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// roomQuestions asks which workload takes the room or a port of a node.
type roomQuestions struct {
	*inquiry
	fields *fieldQuestions
	// largest has the workload that takes most of each node, at the times that were asked about.
	largest map[sim.Time]map[string]occupant
}

// occupant is a workload with the share of a node that it requests.
type occupant struct {
	workload api.Object
	share    float64
}

// taken says why a node has no room for the pod of a decision: another workload takes much of it. It is nil otherwise.
func (q *roomQuestions) taken(node string, d *decision.Recorded) *trails.Trail {
	if d.Field == decision.PortsField {
		return q.takenPort(node, d)
	}
	const notable = 0.2 // Less than that of a node keeps hardly any pod from it.
	largest := q.occupants(d.At)[node]
	victim, isPod := q.LastKnown(d.About, d.At).(*corev1.Pod)
	if !isPod || largest.share < notable || largest.workload.GetUID() == q.Top(victim, d.At).GetUID() ||
		shareOf(victim, q.Get(decision.Node(node), d.At).(*corev1.Node)) > 1 { // The empty node would be too small too.
		return nil
	}
	takes := trails.Link{At: d.At, About: decision.Of(largest.workload), Text: "takes the most room on " + node}
	return q.grown(largest.workload, d).Continued(takes).Lasting(true)
}

// takenPort says which other workload has a host port that the pod of a decision needs on a node. It is nil if none has.
func (q *roomQuestions) takenPort(node string, d *decision.Recorded) *trails.Trail {
	victim := q.LastKnown(d.About, d.At)
	wanted := values.LeavesOf(q.trees.Of(victim), "", decision.ContainerField(d.About, "", "ports.hostPort"))
	for _, pod := range api.Items[*corev1.Pod](q.List(api.Pods, "", nil, d.At)) {
		if pod.Spec.NodeName != node || api.IsPodTerminal(pod) || q.Top(pod, d.At).GetUID() == q.Top(victim, d.At).GetUID() {
			continue
		}
		ports := decision.ContainerField(decision.Of(pod), "", "ports.hostPort")
		taken := values.LeavesOf(q.trees.Of(pod), "", ports)
		if slices.ContainsFunc(taken, func(l values.Leaf) bool { return slices.Contains(wanted, l) }) {
			holder := trails.Link{At: d.At, About: decision.Of(pod), Text: "has that port on " + node}
			return q.fields.origin(ports, d).Continued(holder).Lasting(true)
		}
	}
	return nil
}

// occupants returns the largest occupant of each node.
func (q *roomQuestions) occupants(at sim.Time) map[string]occupant {
	if known := q.largest[at]; known != nil {
		return known
	}
	type place struct {
		node     string
		workload decision.Object
	}
	shares, largest := map[place]float64{}, map[string]occupant{}
	for _, pod := range api.Items[*corev1.Pod](q.List(api.Pods, "", nil, at)) {
		n, exists := q.Get(decision.Node(pod.Spec.NodeName), at).(*corev1.Node)
		if !exists || api.IsPodTerminal(pod) {
			continue
		}
		top := q.Top(pod, at)
		p := place{n.Name, decision.Of(top)}
		shares[p] += shareOf(pod, n)
		if shares[p] > largest[n.Name].share {
			largest[n.Name] = occupant{top, shares[p]}
		}
	}
	q.largest[at] = largest
	return largest
}

// grown says who has last changed how much a workload takes.
func (q *roomQuestions) grown(o api.Object, d *decision.Recorded) *trails.Trail {
	name := decision.Of(o)
	requests := decision.ContainerField(name, "", "resources.requests")
	requests.OfTemplate = name.Resource != api.Pods
	return trails.Newest(q.fields.origin(requests, d), q.fields.origin(decision.Field(name, "spec.replicas"), d))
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
