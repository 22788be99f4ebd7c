package origins

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// latencyQuestions asks why requests have waited.
type latencyQuestions struct {
	*inquiry
	fields  *fieldQuestions
	inputs  *inputQuestions
	losses  *lossQuestions
	nodes   *nodeQuestions
	objects *objectQuestions
	pods    *podQuestions
}

// slowest says why requests have waited at some pods. The time of calls counts where these have waited.
func (q *latencyQuestions) slowest(pods map[string]bool, from, to sim.Time, least time.Duration) *trails.Trail {
	counts := func(w *decision.Wait) bool { return pods[w.Pod] && w.For != decision.ForCall }
	return q.waited(cmp.Or(q.waits.Heaviest(from, to, least, counts), q.waits.Heaviest(from, to, 0, counts))).OnlySeen().AboutRequests()
}

// waited says why requests have waited at one place.
func (q *latencyQuestions) waited(w *decision.Wait) *trails.Trail {
	if w == nil {
		return nil
	}
	pod, peer := decision.Pod(w.Pod), decision.Pod(w.Peer)
	took := " for up to " + units.Seconds(w.Longest.Seconds())
	const network = decision.Packets | decision.Latency
	slows := func(text string, inputs ...decision.Input) *trails.Trail {
		d := own(pod, w.At, decision.Refuses, "Slow", text+took, inputs...)
		d.Class = ""
		return q.loaded(q.inputs.explain(d, func() *trails.Trail { return q.demand(pod, q.waits.Onset(w)) }), pod, w.At)
	}
	switch w.For {
	case decision.ForWorker:
		return q.overload(pod, w.At)
	case decision.ForRetry:
		return q.losses.failed(w.Err, w.At).Continued(trails.Link{At: w.At, Text: "requests were repeated"})
	case decision.ForNetwork, decision.ForLookup:
		found := cmp.Or(q.disturbed(peer, network, w.At), q.disturbed(pod, network, w.At))
		if w.For == decision.ForLookup {
			dns := decision.Named(api.Deployments, metav1.NamespaceSystem, "coredns")
			found = cmp.Or(found, q.objects.unready(dns, w.At), q.disturbed(dns, network|decision.CPU, w.At))
		} else if p, known := q.LastKnown(peer, w.At).(*corev1.Pod); known && found == nil {
			found = q.nodes.onLostNode(p, w.At.Add(-w.Longest/2))
		}
		return found.Continued(trails.Link{At: w.At, Text: "requests waited for the network" + took})
	case decision.ForFiles:
		return slows("waited for its files", decision.Disturbed(pod, decision.Disk))
	case decision.ForCPULimit:
		return slows("was throttled at its CPU limit", decision.ContainerField(pod, "", "resources.limits.cpu"),
			decision.ContainerField(pod, "", "image"), decision.Disturbed(pod, decision.CPU))
	case decision.ForCPU:
		node := ""
		if p, known := q.LastKnown(pod, w.At).(*corev1.Pod); known {
			node = p.Spec.NodeName
		}
		return slows("waited for the CPU of its node", decision.Disturbed(pod, decision.CPU).Decisive(),
			decision.ContainerField(pod, "", "resources.requests.cpu"), decision.Room(node))
	}
	work := own(pod, w.At, decision.Acts, "Slow", "worked on a request"+took+", as the scenario describes",
		decision.ContainerField(pod, "", "image"))
	work.Class = ""
	found := q.inputs.explain(work, nil)
	if found != nil && !found.Known() {
		found.Root = q.stateOf(pod, "Slow", w.At)
	}
	return found
}

// overload says why a pod has had more requests than it could handle: its workers were slow, or there were too few of them.
func (q *latencyQuestions) overload(pod decision.Object, at sim.Time) *trails.Trail {
	return q.ask(question{"overload", pod, at}, func() *trails.Trail {
		const window = 10 * time.Second
		workload, began := q.WorkloadOf(pod.Key), at
		isOwn := func(w *decision.Wait) bool { return w.For != decision.ForNetwork && q.WorkloadOf(w.Pod) == workload }
		isQueue := func(w *decision.Wait) bool { return w.For == decision.ForWorker && isOwn(w) }
		if queue := q.waits.Heaviest(at.Add(-window), at.Add(window), 0, isQueue); queue != nil {
			began = q.waits.Onset(queue)
		}
		full := trails.Link{At: began, About: pod, Text: "had no free worker", Minor: true}
		busy := q.waits.Heaviest(began.Add(-window/2), q.Now, 0, func(w *decision.Wait) bool { // A wait is recorded when it ends.
			return w.At.Add(-w.Longest) <= began.Add(window) && w.For != decision.ForWorker && isOwn(w)
		})
		if slow := q.busyWith(busy, workload, began.Add(window)); slow.Known() {
			return q.loaded(slow.Then(full), pod, at)
		}
		d := own(pod, began, decision.Refuses, "Overloaded", "had more requests than workers", decision.ContainerField(pod, "", "image"))
		d.Obstacle, d.Advice = decision.Obstacle{Class: decision.Limit, By: workload}, "run more replicas, or give each more workers"
		found := q.inputs.explain(d, func() *trails.Trail { return q.demand(pod, began) })
		return q.loaded(found, pod, at).SuspectingFields(pod, "replicas")
	})
}

// busyWith says what has kept the workers of a workload busy. It is nil if that is their usual work.
func (q *latencyQuestions) busyWith(w *decision.Wait, workload decision.Object, to sim.Time) *trails.Trail {
	if w != nil && w.For == decision.ForCall {
		called := q.waits.Reach(w.Pod)
		w = q.waits.Heaviest(min(w.At, to).Add(-election), max(w.At, to), 0, func(o *decision.Wait) bool {
			isCall := o.For == decision.ForNetwork || o.For == decision.ForRetry || o.For == decision.ForLookup
			return called[o.Pod] && o.For != decision.ForCall && (isCall || q.WorkloadOf(o.Pod) != workload)
		})
	}
	if w == nil {
		return nil
	}
	if found := q.waited(w); w.For != decision.ForWork || found.Known() && !found.Source.Creation {
		return found.OnlySeen()
	}
	return nil
}

// demand says why a pod has got more work: other replicas were lost, or an autoscaler has held back. It is nil otherwise.
func (q *latencyQuestions) demand(pod decision.Object, at sim.Time) *trails.Trail {
	o := q.LastKnown(pod, at)
	if o == nil {
		return nil
	}
	top := q.Top(o, at)
	_, pods := q.Family(top, q.Now)
	traffic := q.disturbed(pod, decision.Traffic, at)
	var fewer *trails.Trail
	if last, when := q.LastLoss(pods, at); last != nil && q.CountServing(pods, at) < q.CountServing(pods, when-1) {
		fewer = q.pods.notServing(q.LastKnown(decision.Of(last), at).(*corev1.Pod), at)
	}
	holds := func(d *decision.Recorded) bool {
		return d.Effect == decision.Refuses && (d.Toward == decision.More || d.Reason == blind)
	}
	capped := q.inputs.explain(q.Decided(decision.Of(top), decision.Size, at.Add(-time.Minute), q.Now, holds), nil)
	if fewer.Known() && (!traffic.Known() || fewer.Source.At > traffic.Source.At) {
		return fewer
	}
	if short := q.objects.unready(decision.Of(top), at); short.Known() && short.Lasts && !short.Source.Creation {
		return short
	}
	return cmp.Or(capped, fewer)
}

// blind is the reason of an autoscaler that has no metric.
const blind = "FailedComputeMetricsReplicas"

// loaded adds to the trail of a busy pod what has brought its requests: retries, kept connections, or a Service that prefers some pods.
func (q *latencyQuestions) loaded(busy *trails.Trail, name decision.Object, at sim.Time) *trails.Trail {
	const window, enough = 10 * time.Second, 50 // If a pod gets so many, chance does not give another less than a tenth of that.
	from, to := at.Add(-window), min(at.Add(window), q.Now)
	got, _ := q.traffic.Arrivals(name.Key, from, to)
	pod, known := q.LastKnown(name, at).(*corev1.Pod)
	if busy == nil || !known || got.Count < enough {
		return busy
	}
	share := func(n int64, how string) trails.Link {
		return trails.Link{At: at, About: name, Text: fmt.Sprintf("got %d%% of its requests %s", 100*n/got.Count, how)}
	}
	if 3*got.Retries >= got.Count {
		if busy = busy.Then(share(got.Retries, "as retries")); got.Count-got.Retries < got.Handled {
			busy = busy.Advising("let the clients retry less: the pod has handled more requests than there were first attempts")
		}
	}
	_, pods := q.Family(q.Top(pod, at), at)
	idle := 0
	for _, p := range pods {
		a, known := q.traffic.Arrivals(api.KeyOf(p), from, to)
		if known && 10*a.Count < got.Count && q.Serves(p, from) && q.Serves(p, to) {
			idle++
		}
	}
	var routing *trails.Trail
	for _, s := range q.ServicesOf(pod, at) {
		for _, field := range routingFields(s) {
			routing = trails.Newest(routing, q.fields.origin(decision.Field(decision.Of(s), "spec."+field), &decision.Recorded{At: at}))
		}
	}
	text := fmt.Sprintf("got almost no request at %d of its %d ready pods", idle, q.CountServing(pods, at))
	switch uneven := (trails.Link{At: at, About: q.WorkloadOf(name.Key), Text: text}); {
	case idle > 0 && routing.Known() && (!busy.Known() || busy.Source.Creation):
		return routing.Then(uneven).Then(busy.Links[len(busy.Links)-1]).Suspecting(busy.Suspects...)
	case idle > 0 && routing == nil && 10*got.Kept >= 9*got.Count:
		const advice = "limit the age of the clients' connections, or let a proxy balance each request"
		return busy.Then(uneven).Then(share(got.Kept, "over kept connections")).Advising(advice)
	}
	return busy
}
