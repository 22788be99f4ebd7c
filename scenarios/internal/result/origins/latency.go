package origins

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/sim"
)

// reach returns the pods that requests from some pods have passed, including these. "" stands for the outside.
func (t *Tracer) reach(from ...string) map[string]bool {
	peers := map[string][]string{}
	for _, w := range t.Decisions.Waits() {
		if w.Peer != "" && !slices.Contains(peers[w.Pod], w.Peer) {
			peers[w.Pod] = append(peers[w.Pod], w.Peer)
		}
	}
	reached := map[string]bool{}
	for ; len(from) > 0; from = from[1:] {
		if pod := from[0]; !reached[pod] {
			reached[pod], from = true, append(from, peers[pod]...)
		}
	}
	return reached
}

// workloadOf returns the workload of a pod by its key, or nothing for the outside.
func (t *Tracer) workloadOf(pod string) decision.Object {
	if o := t.lastKnown(decision.Pod(pod), t.Now); o != nil {
		return decision.Of(t.top(o, t.Now))
	}
	return decision.Object{}
}

// heaviest returns the longest wait at the place where requests have lost most time, or nil. Waits shorter than least do not count.
func (t *Tracer) heaviest(from, to sim.Time, least time.Duration, counts func(*decision.Wait) bool) *decision.Wait {
	type place struct {
		reason   decision.WaitReason
		workload decision.Object
	}
	sums, worst, workloads := map[place]time.Duration{}, map[place]*decision.Wait{}, map[string]decision.Object{}
	var best place
	for _, w := range t.Decisions.Waits() {
		if w.At < from || w.At > to || w.Longest < least || w.For == decision.ForNothing || !counts(w) {
			continue
		}
		pod := cmp.Or(w.Peer, w.Pod)
		if _, known := workloads[pod]; !known {
			workloads[pod] = t.workloadOf(pod)
		}
		p, lost := place{w.For, workloads[pod]}, w.Total
		if w.Total < least*time.Duration(w.Count) {
			lost = w.Longest // Most of these requests were fast.
		}
		if sums[p] += lost; worst[p] == nil || w.Total > worst[p].Total {
			worst[p] = w
		}
		if sums[p] > sums[best] {
			best = p
		}
	}
	return worst[best]
}

// slowest says why requests have waited at some pods. The time of calls counts where these have waited.
func (t *Tracer) slowest(pods map[string]bool, from, to sim.Time, least time.Duration) *trail {
	counts := func(w *decision.Wait) bool { return pods[w.Pod] && w.For != decision.ForCall }
	return t.waited(cmp.Or(t.heaviest(from, to, least, counts), t.heaviest(from, to, 0, counts))).onlySeen().aboutRequests()
}

// waited says why requests have waited at one place.
func (t *Tracer) waited(w *decision.Wait) *trail {
	if w == nil {
		return nil
	}
	pod, peer := decision.Pod(w.Pod), decision.Pod(w.Peer)
	took := " for up to " + layout.Seconds(w.Longest.Seconds())
	const network = decision.Packets | decision.Latency
	slows := func(text string, inputs ...decision.Input) *trail {
		d := own(pod, w.At, decision.Refuses, "Slow", text+took, inputs...)
		d.Class = ""
		return t.unevenly(t.explain(d, func() *trail { return t.demand(pod, t.onset(w)) }), pod, w.At)
	}
	switch w.For {
	case decision.ForWorker:
		return t.overload(pod, w.At)
	case decision.ForRetry:
		return t.failed(w.Err, w.At).continued(link{at: w.At, text: "requests were repeated"})
	case decision.ForNetwork, decision.ForLookup:
		found := cmp.Or(t.disturbed(peer, network, w.At), t.disturbed(pod, network, w.At))
		if w.For == decision.ForLookup {
			dns := decision.Named(api.Deployments, metav1.NamespaceSystem, "coredns")
			found = cmp.Or(found, t.unready(dns, w.At), t.disturbed(dns, network|decision.CPU, w.At))
		} else if p, known := t.lastKnown(peer, w.At).(*corev1.Pod); known && found == nil {
			found = t.onLostNode(p, w.At.Add(-w.Longest/2))
		}
		return found.continued(link{at: w.At, text: "requests waited for the network" + took})
	case decision.ForFiles:
		return slows("waited for its files", decision.Disturbed(pod, decision.Disk))
	case decision.ForCPULimit:
		return slows("was throttled at its CPU limit", decision.ContainerField(pod, "", "resources.limits.cpu"),
			decision.ContainerField(pod, "", "image"), decision.Disturbed(pod, decision.CPU))
	case decision.ForCPU:
		node := ""
		if p, known := t.lastKnown(pod, w.At).(*corev1.Pod); known {
			node = p.Spec.NodeName
		}
		return slows("waited for the CPU of its node", decision.Disturbed(pod, decision.CPU).Decisive(),
			decision.ContainerField(pod, "", "resources.requests.cpu"), decision.Room(node))
	}
	work := own(pod, w.At, decision.Acts, "Slow", "worked on a request"+took+", as the scenario describes",
		decision.ContainerField(pod, "", "image"))
	work.Class = ""
	found := t.explain(work, nil)
	if found != nil && !found.known() {
		found.root = t.stateOf(pod, "Slow", w.At)
	}
	return found
}

// onset returns when the waits began of which one is a part.
func (t *Tracer) onset(last *decision.Wait) sim.Time {
	const gap = 15 * time.Second
	workload, began := t.workloadOf(last.Pod), last.At
	for _, w := range slices.Backward(t.Decisions.Waits()) {
		if w.At < began.Add(-gap) {
			break
		}
		if w.At < began && w.For == last.For && 3*w.Longest >= last.Longest && t.workloadOf(w.Pod) == workload {
			began = w.At
		}
	}
	return began
}

// overload says why a pod has had more requests than it could handle: its workers were slow, or there were too few of them.
func (t *Tracer) overload(pod decision.Object, at sim.Time) *trail {
	return t.ask(question{"overload", pod, at}, func() *trail {
		const window = 10 * time.Second
		workload, began := t.workloadOf(pod.Key), at
		isOwn := func(w *decision.Wait) bool { return w.For != decision.ForNetwork && t.workloadOf(w.Pod) == workload }
		isQueue := func(w *decision.Wait) bool { return w.For == decision.ForWorker && isOwn(w) }
		if queue := t.heaviest(at.Add(-window), at.Add(window), 0, isQueue); queue != nil {
			began = t.onset(queue)
		}
		full := link{at: began, about: pod, text: "had no free worker", minor: true}
		busy := t.heaviest(began.Add(-window/2), t.Now, 0, func(w *decision.Wait) bool { // A wait is recorded when it ends.
			return w.At.Add(-w.Longest) <= began.Add(window) && w.For != decision.ForWorker && isOwn(w)
		})
		if slow := t.busyWith(busy, workload, began.Add(window)); slow.known() {
			return slow.then(full)
		}
		d := own(pod, began, decision.Refuses, "Overloaded", "had more requests than workers", decision.ContainerField(pod, "", "image"))
		d.Obstacle, d.Advice = decision.Obstacle{Class: decision.Limit, By: workload}, "run more replicas, or describe more workers"
		found := t.explain(d, func() *trail { return t.demand(pod, began) })
		return t.unevenly(found, pod, began).suspectingFields(pod, "replicas")
	})
}

// busyWith says what has kept the workers of a workload busy. It is nil if that is their usual work.
func (t *Tracer) busyWith(w *decision.Wait, workload decision.Object, to sim.Time) *trail {
	if w != nil && w.For == decision.ForCall {
		called := t.reach(w.Pod)
		w = t.heaviest(min(w.At, to).Add(-election), max(w.At, to), 0, func(o *decision.Wait) bool {
			isCall := o.For == decision.ForNetwork || o.For == decision.ForRetry || o.For == decision.ForLookup
			return called[o.Pod] && o.For != decision.ForCall && (isCall || t.workloadOf(o.Pod) != workload)
		})
	}
	if w == nil {
		return nil
	}
	if found := t.waited(w); w.For != decision.ForWork || found.known() && !found.source.creation {
		return found.onlySeen()
	}
	return nil
}

// demand says why a pod has got more work: other replicas were lost, or an autoscaler has held back. It is nil otherwise.
func (t *Tracer) demand(pod decision.Object, at sim.Time) *trail {
	o := t.lastKnown(pod, at)
	if o == nil {
		return nil
	}
	top := t.top(o, at)
	_, pods := t.family(top, t.Now)
	traffic := t.disturbed(pod, decision.Traffic, at)
	var fewer *trail
	if last, when := t.lastLoss(pods, at); last != nil && t.countServing(pods, at) < t.countServing(pods, when-1) {
		fewer = t.pod(t.lastKnown(decision.Of(last), at).(*corev1.Pod), at)
	}
	holds := func(d *decision.Recorded) bool {
		return d.Effect == decision.Refuses && (d.Toward == decision.More || d.Reason == blind)
	}
	capped := t.explain(t.decided(decision.Of(top), decision.Size, at.Add(-time.Minute), t.Now, holds), nil)
	if fewer.known() && (!traffic.known() || fewer.source.at > traffic.source.at) {
		return fewer
	}
	if short := t.unready(decision.Of(top), at); short.known() && short.lasts && !short.source.creation {
		return short
	}
	return cmp.Or(capped, fewer)
}

// blind is the reason of an autoscaler that has no metric.
const blind = "FailedComputeMetricsReplicas"

// unevenly puts before the trail of a busy pod that its Service prefers some pods, and that others got no request.
// It returns the same trail if that is not so, or if that begins with a change.
func (t *Tracer) unevenly(busy *trail, name decision.Object, at sim.Time) *trail {
	pod, known := t.lastKnown(name, at).(*corev1.Pod)
	if busy == nil || !known || busy.known() && !busy.source.creation {
		return busy
	}
	idle, serving := t.idleReplicas(pod, at)
	if idle == 0 {
		return busy
	}
	var routing *trail
	for _, s := range t.servicesOf(pod, at) {
		for _, field := range routingFields(s) {
			routing = newest(routing, t.field(decision.Field(decision.Of(s), "spec."+field), &decision.Recorded{At: at}))
		}
	}
	uneven := link{at: at, about: t.workloadOf(name.Key), text: fmt.Sprintf("got no request at %d of its %d ready pods", idle, serving)}
	if !routing.known() {
		return busy
	}
	return routing.then(uneven).then(busy.links[len(busy.links)-1]).suspecting(busy.suspects...)
}

// idleReplicas returns how many replicas beside a pod have served around a time without getting a request, and how many have served.
func (t *Tracer) idleReplicas(pod *corev1.Pod, at sim.Time) (idle, serving int) {
	const window = 10 * time.Second
	const enough = 20 // If a pod gets so many, another with an equal chance gets none once in a million times.
	from, to := at.Add(-window), min(at.Add(window), t.Now)
	handled := map[string]int64{}
	for _, w := range t.Decisions.Waits() {
		if w.At >= from && w.At.Add(-w.Longest) <= to {
			handled[cmp.Or(w.Peer, w.Pod)] += w.Count
		}
	}
	_, pods := t.family(t.top(pod, at), at)
	for _, p := range pods {
		if !t.serves(p, from) || !t.serves(p, to) {
			continue
		}
		serving++
		if handled[api.KeyOf(p)] == 0 && handled[api.KeyOf(pod)] >= enough*waitsPerRequest {
			idle++
		}
	}
	return idle, serving
}

// waitsPerRequest is how many waits a request has at a busy pod: for the network, for a worker, for the CPU, and for its work.
const waitsPerRequest = 4
