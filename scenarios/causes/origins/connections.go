package origins

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// full says why a server has had its maximum of connections: the workloads that connect to it have grown.
func (q *lossQuestions) full(pod *corev1.Pod, what string, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	var clients []decision.Object
	for _, w := range q.Decisions.Waits() {
		if w.Peer != name.Key || w.At > at {
			continue
		}
		if client := q.WorkloadOf(w.Pod); client.Resource != nil && !slices.Contains(clients, client) {
			clients = append(clients, client)
		}
	}
	d := own(name, at, decision.Refuses, "TooManyConnections", what+" connections")
	d.Obstacle = decision.Obstacle{Class: decision.Limit, By: q.WorkloadOf(name.Key)}
	d.Advice = "keep the clients' replicas times the size of their pools below the server's maxConnections"
	found := q.inputs.explain(d, func() (grown *trails.Trail) {
		for _, client := range clients {
			if o := q.LastKnown(client, at); o != nil {
				grown = trails.Newest(grown, q.changes.why(q.changes.lastSpec(o, at)))
			}
		}
		if grown.Known() && !grown.Source.Creation {
			return grown
		}
		return nil
	})
	for _, client := range clients {
		found = found.SuspectingFields(client, "replicas")
	}
	return found
}

// exhausted says why a pod has had no free connection in its pool: its calls were slow, or it has made too many.
func (q *lossQuestions) exhausted(pod decision.Object, what string, at sim.Time) *trails.Trail {
	calls := &decision.Wait{Place: decision.Place{For: decision.ForCall, Pod: pod.Key}, At: at}
	if slow := q.latency.busyWith(calls, q.WorkloadOf(pod.Key), at); slow.Known() {
		return slow.Then(trails.Link{At: at, About: pod, Text: what})
	}
	d := own(pod, at, decision.Refuses, "PoolExhausted", what)
	d.Obstacle = decision.Obstacle{Class: decision.Limit, By: q.WorkloadOf(pod.Key)}
	d.Advice = "give the clients a larger pool, or run more replicas"
	return q.inputs.explain(d, func() *trails.Trail { return q.latency.demand(pod, at) })
}
