package origins

import (
	"cmp"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Losses selects lost requests.
type Losses struct {
	Step string
	// Key is a cause or a moment, or "" for all.
	Key string
	// Since is the time before which requests do not count.
	Since sim.Time
	// OutsideFaults leaves out the requests that were sent during a fault.
	OutsideFaults bool
}

// mostSamples is how many lost requests are traced.
const mostSamples = 30

// lost returns the trail that most of the lost requests have. It is nil unless that explains more of them than are unexplained.
func (t *Tracer) lost(of Losses) *trail {
	all, total := t.lossesOf(of)
	type vote struct {
		trail *trail
		wait  *decision.Wait
		count int64
	}
	var votes []*vote
	var counted, pending int64
	for _, w := range all {
		before := counted * mostSamples / total
		counted, pending = counted+w.Count, pending+w.Count
		if counted*mostSamples/total == before {
			continue
		}
		found := t.failed(w.Err, w.At)
		i := slices.IndexFunc(votes, func(v *vote) bool { return haveOneSource(v.trail, found) })
		if i < 0 {
			i, votes = len(votes), append(votes, &vote{trail: found, wait: w})
		}
		votes[i].count, pending = votes[i].count+pending, 0
	}
	if len(votes) == 0 {
		return nil
	}
	best := slices.MaxFunc(votes, func(a, b *vote) int { return cmp.Compare(a.count, b.count) })
	text := "requests were lost " + runtime.Moment(best.wait.Moment).Phrase() + " (" + best.wait.Cause + ")"
	if 10*best.count < 9*total {
		text = "most " + text
		best.trail = best.trail.onlySeen()
	}
	return best.trail.continued(link{at: best.wait.At, text: text}).aboutRequests()
}

func haveOneSource(a, b *trail) bool {
	if !a.known() || !b.known() {
		return a.known() == b.known()
	}
	return a.source.step == b.source.step && (a.source.step != nil || a.source.object == b.source.object)
}

// lossesOf returns the selected losses, and how many requests they stand for.
func (t *Tracer) lossesOf(of Losses) (all []*decision.Wait, total int64) {
	for _, w := range t.Decisions.Waits() {
		sent := w.At.Add(-w.Longest)
		switch {
		case w.For != decision.ForNothing || w.Step != of.Step || sent < of.Since:
		case of.Key != "" && of.Key != w.Cause && of.Key != w.Moment:
		case of.OutsideFaults && slices.ContainsFunc(t.Harms, func(h Harm) bool { return h.Step.Fault && h.lastsAt(sent) }):
		default:
			all, total = append(all, w), total+w.Count
		}
	}
	return all, total
}

// failed says why a request has ended with an error at a time.
func (t *Tracer) failed(err error, at sim.Time) *trail {
	f, hasMoment := errors.AsType[*runtime.Failure](err)
	var pod *corev1.Pod
	if hasMoment && f.Pod != "" {
		pod, _ = t.lastKnown(decision.Pod(f.Pod), at).(*corev1.Pod)
	}
	if inputs := decision.InputsOf(err); inputs != nil {
		return t.byInputs(err, inputs, pod, at)
	}
	if pod == nil {
		return nil
	}
	switch name := decision.Of(pod); f.Moment {
	case runtime.Interrupted:
		return cmp.Or(t.outOfGrace(pod, at), t.stillListed(pod, at, at))
	case runtime.Terminating:
		return t.stillListed(pod, at, at)
	case runtime.Crashed:
		return cmp.Or(t.lastEnd(pod, at), t.pod(pod, at))
	case runtime.Overloaded:
		return t.overload(name, at)
	case runtime.Full:
		return t.full(pod, f.What, at)
	case runtime.Exhausted:
		return t.exhausted(name, f.What, at)
	case runtime.Starting:
		return t.notListening(pod, at)
	case runtime.Serving:
		return t.slowest(t.reach(f.Pod), at.Add(-election), at, 0)
	case runtime.Connecting:
		return t.wrongPort(pod, f.What, at)
	}
	return t.unready(decision.Of(pod), at)
}

// outOfGrace says why a pod was killed with requests in progress. It is nil unless its grace period has ended at that time.
func (t *Tracer) outOfGrace(pod *corev1.Pod, at sim.Time) *trail {
	const slack = 3 * time.Second // The kubelet counts whole seconds, and allows 2 s after a preStop hook.
	name := decision.Of(pod)
	deletion := t.lastWhere(name, at, (*version).deletes)
	grace := deletion.gracePeriod()
	if grace == 0 || t.isLost(pod.Spec.NodeName, at) {
		return nil
	}
	if late := at.Sub(deletion.at) - grace; late < 0 || late > slack {
		return nil
	}
	text := "was killed, since its grace period of " + duration(grace) + " ended before its requests did"
	d := own(name, at, decision.Refuses, "GracePeriodEnded", text, decision.Field(name, "spec.terminationGracePeriodSeconds"))
	d.Advice = "raise terminationGracePeriodSeconds above the time of the preStop hook and the longest request together"
	return t.explain(d, func() *trail { return t.deleted(pod, at) })
}

// byInputs follows the inputs of an error. pod is the one at which the request has failed, or nil.
func (t *Tracer) byInputs(err error, inputs []decision.Input, pod *corev1.Pod, at sim.Time) *trail {
	d := &decision.Recorded{Decision: decision.Decision{Effect: decision.Acts, Inputs: inputs}, At: at}
	if pod != nil {
		d.About = decision.Of(pod)
	}
	found, _ := t.weigh(d)
	switch {
	case found == nil:
		return nil
	case found.root.Kind == reports.CauseNode && pod != nil:
		return cmp.Or(t.onLostNode(pod, at), found)
	case len(found.links) == 1 && found.source.object.Resource != nil: // Nothing says yet what the change has to do with requests.
		return found.refusedBy(link{at: at, text: decision.TextOf(err)}, isCertain(found, d)).lasting(true)
	}
	return found
}

// notListening says why a pod got a request before it listened.
func (t *Tracer) notListening(pod *corev1.Pod, at sim.Time) *trail {
	if found := t.lastEnd(pod, at); found != nil {
		return found
	}
	name := decision.Of(pod)
	d := own(name, at, decision.Refuses, "NotListening", "was ready before it listened",
		decision.ContainerField(name, "", "readinessProbe"))
	d.Advice = "give the pods a readinessProbe that passes only when they listen"
	return t.explain(d, func() *trail {
		if all := t.history(name, at); len(all) > 0 {
			return t.change(all[0].creation())
		}
		return nil
	})
}

// wrongPort says why a pod does not listen at the port to which a request was sent.
func (t *Tracer) wrongPort(pod *corev1.Pod, what string, at sim.Time) *trail {
	name := decision.Of(pod)
	var inputs []decision.Input
	for _, s := range t.servicesOf(pod, at) {
		inputs = append(inputs, decision.Field(decision.Of(s), "spec.ports.targetPort"), decision.Field(decision.Of(s), "spec.selector"))
	}
	inputs = append(inputs, decision.ContainerField(name, "", "ports"), decision.ContainerField(name, "", "image"))
	return t.explain(own(name, at, decision.Acts, "WrongPort", what, inputs...), nil)
}

// Lost says why requests of a step were lost.
func (t *Tracer) Lost(of Losses) *Result { return t.result(t.lost(of)) }

// Failed says why a request or a lookup has just ended with an error.
func (t *Tracer) Failed(err error) *Result { return t.result(t.failed(err, t.Now)) }
