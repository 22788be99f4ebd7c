package origins

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// full says why a server has had its maximum of connections: the workloads that connect to it have grown.
func (t *Tracer) full(pod *corev1.Pod, what string, at sim.Time) *trail {
	name := decision.Of(pod)
	var clients []decision.Object
	for _, w := range t.Decisions.Waits() {
		if w.Peer != name.Key || w.At > at {
			continue
		}
		if client := t.workloadOf(w.Pod); client.Resource != nil && !slices.Contains(clients, client) {
			clients = append(clients, client)
		}
	}
	d := own(name, at, decision.Refuses, "TooManyConnections", what+" connections")
	d.Obstacle = decision.Obstacle{Class: decision.Limit, By: t.workloadOf(name.Key)}
	d.Advice = "keep the clients' replicas times the size of their pools below the server's maxConnections"
	found := t.explain(d, func() (grown *trail) {
		for _, client := range clients {
			if o := t.lastKnown(client, at); o != nil {
				grown = newest(grown, t.change(t.lastSpec(o, at)))
			}
		}
		if grown.known() && !grown.source.creation {
			return grown
		}
		return nil
	})
	for _, client := range clients {
		found = found.suspectingFields(client, "replicas")
	}
	return found
}

// exhausted says why a pod has had no free connection in its pool: its calls were slow, or it has made too many.
func (t *Tracer) exhausted(pod decision.Object, what string, at sim.Time) *trail {
	calls := &decision.Wait{Place: decision.Place{For: decision.ForCall, Pod: pod.Key}, At: at}
	if slow := t.busyWith(calls, t.workloadOf(pod.Key), at); slow.known() {
		return slow.then(link{at: at, about: pod, text: what})
	}
	d := own(pod, at, decision.Refuses, "PoolExhausted", what)
	d.Obstacle = decision.Obstacle{Class: decision.Limit, By: t.workloadOf(pod.Key)}
	d.Advice = "describe a larger pool, or run more replicas"
	return t.explain(d, func() *trail { return t.demand(pod, at) })
}
