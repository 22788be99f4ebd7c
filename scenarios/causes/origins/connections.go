package origins

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// whyTooManyConnections says why a server has had its maximum of connections: the workloads that connect to it have grown.
func (t *Tracer) whyTooManyConnections(pod *corev1.Pod, what string, at sim.Time) *chain {
	name := decision.Of(pod)
	var clients []decision.Object
	for _, w := range t.Decisions.Waits() {
		if w.Peer != name.Key || w.At > at {
			continue
		}
		if client := t.WorkloadOf(w.Pod); client.Resource != nil && !slices.Contains(clients, client) {
			clients = append(clients, client)
		}
	}
	d := inferred(name, at, decision.Refuses, "TooManyConnections", what+" connections")
	d.Obstacle = decision.Obstacle{Class: decision.Limit, By: t.WorkloadOf(name.Key)}
	d.Advice = "keep the clients' replicas times the size of their pools below the server's maxConnections"
	found := t.explain(d, func() (grown *chain) {
		for _, client := range clients {
			if o := t.LastKnown(client, at); o != nil {
				grown = newest(grown, t.whyWritten(t.lastSpec(o, at)))
			}
		}
		if grown.hasSource() && !grown.Source.Creation {
			return grown
		}
		return nil
	})
	for _, client := range clients {
		found = found.withSuspectFields(client, "replicas")
	}
	return found
}

// whyPoolExhausted says why a pod has had no free connection in its pool: its calls were slow, or it has made too many.
func (t *Tracer) whyPoolExhausted(pod decision.Object, what string, at sim.Time) *chain {
	calls := &decision.Wait{Place: decision.Place{For: decision.ForCall, Pod: pod.Key}, At: at}
	if slow := t.whyWorkersBusy(calls, t.WorkloadOf(pod.Key), at); slow.hasSource() {
		return slow.then(link{At: at, About: pod, Text: what})
	}
	d := inferred(pod, at, decision.Refuses, "PoolExhausted", what)
	d.Obstacle = decision.Obstacle{Class: decision.Limit, By: t.WorkloadOf(pod.Key)}
	d.Advice = "give the clients a larger pool, or run more replicas"
	return t.explain(d, func() *chain { return t.whyMoreWork(pod, at) })
}
