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
	"github.com/fauxkube/fauxkube/sim"
)

// whySlow says why requests have waited at some pods. The time of calls counts where these have waited.
func (t *Tracer) whySlow(pods map[string]bool, from, to sim.Time, least time.Duration) *chain {
	counts := func(w *decision.Wait) bool { return pods[w.Pod] && w.For != decision.ForCall }
	w := cmp.Or(t.HeaviestWait(from, to, least, counts), t.HeaviestWait(from, to, 0, counts))
	return t.whyWaited(w).withoutRefusal().aboutRequests()
}

// whyWaited says why requests have waited at one place.
func (t *Tracer) whyWaited(w *decision.Wait) *chain {
	if w == nil {
		return nil
	}
	pod, peer := decision.Pod(w.Pod), decision.Pod(w.Peer)
	took := " for up to " + units.Seconds(w.Longest.Seconds())
	const network = decision.Packets | decision.Latency
	slows := func(text string, inputs ...decision.Input) *chain {
		d := inferred(pod, w.At, decision.Refuses, "Slow", text+took, inputs...)
		d.Class = ""
		return t.withRequestSources(t.explain(d, func() *chain { return t.whyMoreWork(pod, t.WaitOnset(w)) }), pod, w.At)
	}
	switch w.For {
	case decision.ForWorker:
		return t.whyOverloaded(pod, w.At)
	case decision.ForRetry:
		return t.whyRequestFailed(w.Err, w.At).thenIfAny(link{At: w.At, Text: "requests were repeated"})
	case decision.ForNetwork, decision.ForLookup:
		found := cmp.Or(t.whyDisturbed(peer, network, w.At), t.whyDisturbed(pod, network, w.At))
		if w.For == decision.ForLookup {
			dns := decision.Named(api.Deployments, metav1.NamespaceSystem, "coredns")
			found = cmp.Or(found, t.whyUnready(dns, w.At), t.whyDisturbed(dns, network|decision.CPU, w.At))
		} else if p, known := t.LastKnown(peer, w.At).(*corev1.Pod); known && found == nil {
			found = t.whyLostWithNode(p, w.At.Add(-w.Longest/2))
		}
		return found.thenIfAny(link{At: w.At, Text: "requests waited for the network" + took})
	case decision.ForFiles:
		return slows("waited for its files", decision.Disturbed(pod, decision.Disk))
	case decision.ForCPULimit:
		return slows("was throttled at its CPU limit", decision.ContainerField(pod, "", "resources.limits.cpu"),
			decision.ContainerField(pod, "", "image"), decision.Disturbed(pod, decision.CPU))
	case decision.ForCPU:
		node := ""
		if p, known := t.LastKnown(pod, w.At).(*corev1.Pod); known {
			node = p.Spec.NodeName
		}
		return slows("waited for the CPU of its node", decision.Disturbed(pod, decision.CPU).Decisive(),
			decision.ContainerField(pod, "", "resources.requests.cpu"), decision.Room(node))
	}
	work := inferred(pod, w.At, decision.Acts, "Slow", "worked on a request"+took+", as the scenario describes",
		decision.ContainerField(pod, "", "image"))
	work.Class = ""
	found := t.explain(work, nil)
	if found != nil && !found.hasSource() {
		found.Root = t.stateOf(pod, "Slow", w.At)
	}
	return found
}

// whyOverloaded says why a pod has had more requests than it could handle: its workers were slow, or there were too few of them.
func (t *Tracer) whyOverloaded(pod decision.Object, at sim.Time) *chain {
	return t.ask(question{"overload", pod, at}, func() *chain {
		const window = 10 * time.Second
		workload, began := t.WorkloadOf(pod.Key), at
		isOwn := func(w *decision.Wait) bool { return w.For != decision.ForNetwork && t.WorkloadOf(w.Pod) == workload }
		isQueue := func(w *decision.Wait) bool { return w.For == decision.ForWorker && isOwn(w) }
		if queue := t.HeaviestWait(at.Add(-window), at.Add(window), 0, isQueue); queue != nil {
			began = t.WaitOnset(queue)
		}
		full := link{At: began, About: pod, Text: "had no free worker", Minor: true}
		busy := t.HeaviestWait(began.Add(-window/2), t.Now, 0, func(w *decision.Wait) bool { // A wait is recorded when it ends.
			return w.At.Add(-w.Longest) <= began.Add(window) && w.For != decision.ForWorker && isOwn(w)
		})
		if slow := t.whyWorkersBusy(busy, workload, began.Add(window)); slow.hasSource() {
			return t.withRequestSources(slow.then(full), pod, at)
		}
		image := decision.ContainerField(pod, "", "image")
		d := inferred(pod, began, decision.Refuses, "Overloaded", "had more requests than workers", image)
		d.Obstacle, d.Advice = decision.Obstacle{Class: decision.Limit, By: workload}, "run more replicas, or give each more workers"
		found := t.explain(d, func() *chain { return t.whyMoreWork(pod, began) })
		return t.withRequestSources(found, pod, at).withSuspectFields(pod, "replicas")
	})
}

// whyWorkersBusy says what has kept the workers of a workload busy. It is nil if that is their usual work.
func (t *Tracer) whyWorkersBusy(w *decision.Wait, workload decision.Object, to sim.Time) *chain {
	if w != nil && w.For == decision.ForCall {
		called := t.ReachedPods(w.Pod)
		w = t.HeaviestWait(min(w.At, to).Add(-failoverTime), max(w.At, to), 0, func(o *decision.Wait) bool {
			isCall := o.For == decision.ForNetwork || o.For == decision.ForRetry || o.For == decision.ForLookup
			return called[o.Pod] && o.For != decision.ForCall && (isCall || t.WorkloadOf(o.Pod) != workload)
		})
	}
	if w == nil {
		return nil
	}
	if found := t.whyWaited(w); w.For != decision.ForWork || found.hasSource() && !found.Source.Creation {
		return found.withoutRefusal()
	}
	return nil
}

// whyMoreWork says why a pod has got more work: other replicas were lost, or an autoscaler has held back. It is nil otherwise.
func (t *Tracer) whyMoreWork(pod decision.Object, at sim.Time) *chain {
	o := t.LastKnown(pod, at)
	if o == nil {
		return nil
	}
	top := t.Top(o, at)
	_, pods := t.Family(top, t.Now)
	traffic := t.whyDisturbed(pod, decision.Traffic, at)
	var fewer *chain
	if last, when := t.LastLoss(pods, at); last != nil && t.CountServing(pods, at) < t.CountServing(pods, when-1) {
		fewer = t.whyNotServing(t.LastKnown(decision.Of(last), at).(*corev1.Pod), at)
	}
	holds := func(d *decision.Recorded) bool {
		return d.Effect == decision.Refuses && (d.Toward == decision.More || d.Reason == reasonNoMetrics)
	}
	capped := t.explain(t.Decided(decision.Of(top), decision.Size, at.Add(-time.Minute), t.Now, holds), nil)
	if fewer.hasSource() && (!traffic.hasSource() || fewer.Source.At > traffic.Source.At) {
		return fewer
	}
	if short := t.whyUnready(decision.Of(top), at); short.hasSource() && short.Lasts && !short.Source.Creation {
		return short
	}
	return cmp.Or(capped, fewer)
}

// reasonNoMetrics is the reason of an autoscaler that has no metric.
const reasonNoMetrics = "FailedComputeMetricsReplicas"

// withRequestSources adds to the chain of a busy pod what has brought its requests: retries, kept connections, or a Service that
// prefers some pods.
func (t *Tracer) withRequestSources(busy *chain, name decision.Object, at sim.Time) *chain {
	const window, enough = 10 * time.Second, 50 // If a pod gets so many, chance does not give another less than a tenth of that.
	from, to := at.Add(-window), min(at.Add(window), t.Now)
	got, _ := t.Traffic.Arrivals(name.Key, from, to)
	pod, known := t.LastKnown(name, at).(*corev1.Pod)
	if busy == nil || !known || got.Count < enough {
		return busy
	}
	share := func(n int64, how string) link {
		return link{At: at, About: name, Text: fmt.Sprintf("got %d%% of its requests %s", 100*n/got.Count, how)}
	}
	if 3*got.Retries >= got.Count {
		if busy = busy.then(share(got.Retries, "as retries")); got.Count-got.Retries < got.Handled {
			busy = busy.withAdvice("let the clients retry less: the pod has handled more requests than there were first attempts")
		}
	}
	_, pods := t.Family(t.Top(pod, at), at)
	idle := 0
	for _, p := range pods {
		a, known := t.Traffic.Arrivals(api.KeyOf(p), from, to)
		if known && 10*a.Count < got.Count && t.Serves(p, from) && t.Serves(p, to) {
			idle++
		}
	}
	var routing *chain
	for _, s := range t.ServicesOf(pod, at) {
		for _, field := range routingFields(s) {
			routing = newest(routing, t.whoSetAt(decision.Of(s), "spec."+field, at))
		}
	}
	text := fmt.Sprintf("got almost no request at %d of its %d ready pods", idle, t.CountServing(pods, at))
	switch uneven := (link{At: at, About: t.WorkloadOf(name.Key), Text: text}); {
	case idle > 0 && routing.hasSource() && (!busy.hasSource() || busy.Source.Creation):
		return routing.then(uneven).then(busy.Links[len(busy.Links)-1]).withSuspects(busy.Suspects...)
	case idle > 0 && routing == nil && 10*got.Kept >= 9*got.Count:
		const advice = "limit the age of the clients' connections, or let a proxy balance each request"
		return busy.then(uneven).then(share(got.Kept, "over kept connections")).withAdvice(advice)
	}
	return busy
}
