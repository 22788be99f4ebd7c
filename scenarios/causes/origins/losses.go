package origins

import (
	"cmp"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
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

// maxSamples is how many lost requests are traced.
const maxSamples = 30

// whyRequestsLost returns the chain that most of the lost requests have. It is nil unless that explains more of them than are unexplained.
func (t *Tracer) whyRequestsLost(of Losses) *chain {
	all, total := t.lossesOf(of)
	type vote struct {
		chain *chain
		wait  *decision.Wait
		count int64
	}
	var votes []*vote
	var counted, pending int64
	for _, w := range all {
		before := counted * maxSamples / total
		counted, pending = counted+w.Count, pending+w.Count
		if counted*maxSamples/total == before {
			continue
		}
		found := t.whyRequestFailed(w.Err, w.At)
		i := slices.IndexFunc(votes, func(v *vote) bool { return haveSameSource(v.chain, found) })
		if i < 0 {
			i, votes = len(votes), append(votes, &vote{chain: found, wait: w})
		}
		votes[i].count, pending = votes[i].count+pending, 0
	}
	if len(votes) == 0 {
		return nil
	}
	best := slices.MaxFunc(votes, func(a, b *vote) int { return cmp.Compare(a.count, b.count) })
	when := runtime.Moment(best.wait.Moment).Phrase()
	text := shareLike(best.wait, all, total) + "requests were lost " + when + " (" + best.wait.Cause + ")"
	if 10*best.count < 9*total {
		best.chain = best.chain.withoutRefusal()
	}
	return best.chain.thenIfAny(link{At: best.wait.At, Text: text}).aboutRequests()
}

// shareLike returns the word for the share of requests that were lost at the same moment as one, or "" for nearly all.
func shareLike(one *decision.Wait, all []*decision.Wait, total int64) string {
	var alike int64
	for _, w := range all {
		if w.Moment == one.Moment {
			alike += w.Count
		}
	}
	switch {
	case 10*alike >= 9*total:
		return ""
	case 2*alike > total:
		return "most "
	}
	return "some "
}

// lossesOf returns the selected losses, and how many requests they stand for.
func (t *Tracer) lossesOf(of Losses) (all []*decision.Wait, total int64) {
	for _, w := range t.Decisions.Waits() {
		sent := w.At.Add(-w.Longest)
		isFaultThen := func(h past.Disturbance) bool { return h.Step.Fault && h.LastsAt(sent) }
		switch {
		case w.For != decision.ForNothing || w.Step != of.Step || sent < of.Since:
		case of.Key != "" && of.Key != w.Cause && of.Key != w.Moment:
		case of.OutsideFaults && slices.ContainsFunc(t.Disturbances, isFaultThen):
		default:
			all, total = append(all, w), total+w.Count
		}
	}
	return all, total
}

// whyRequestFailed says why a request has ended with an error at a time.
func (t *Tracer) whyRequestFailed(err error, at sim.Time) *chain {
	f, hasMoment := errors.AsType[*runtime.Failure](err)
	var pod *corev1.Pod
	if hasMoment && f.Pod != "" {
		pod, _ = t.LastKnown(decision.Pod(f.Pod), at).(*corev1.Pod)
	}
	if inputs := decision.InputsOf(err); inputs != nil {
		return t.followErrorInputs(err, inputs, pod, at)
	}
	if pod == nil {
		return nil
	}
	switch name, stopped := decision.Of(pod), api.Deref(f.Stopped, runtime.Stopped{}); f.Moment {
	case runtime.Interrupted:
		return cmp.Or(t.whyInterrupted(pod, stopped, at), t.whyStaleEndpoint(pod, stopped, at, at))
	case runtime.Terminating:
		return t.whyStaleEndpoint(pod, stopped, at, at)
	case runtime.Crashed:
		if stopped.Exited && stopped.ExitCode == 0 && pod.Spec.RestartPolicy != corev1.RestartPolicyAlways {
			text := "has a container " + stopped.Container + " that had completed"
			d := inferred(name, at, decision.Refuses, "Completed", text, decision.Field(name, "metadata.labels"))
			return t.withSharedServices(t.explain(d, nil), pod, at)
		}
		return t.withSharedServices(cmp.Or(t.whyContainerEnded(pod, at), t.whyNotServing(pod, at)), pod, at)
	case runtime.Overloaded:
		return t.whyOverloaded(name, at)
	case runtime.Full:
		return t.whyTooManyConnections(pod, f.What, at)
	case runtime.Exhausted:
		return t.whyPoolExhausted(name, f.What, at)
	case runtime.Starting:
		return t.withSharedServices(cmp.Or(t.whyContainerEnded(pod, at), t.whyNotListening(pod, at)), pod, at)
	case runtime.Serving:
		return t.whySlow(t.ReachedPods(f.Pod), at.Add(-failoverTime), at, 0)
	case runtime.Connecting:
		return t.withSharedServices(t.whyWrongPort(pod, f.What, at), pod, at)
	}
	return t.whyUnready(decision.Of(pod), at)
}

// whyInterrupted says why a container of a deleted pod has ended with requests in progress. It is nil unless its grace period was over, or
// its built program has exited.
func (t *Tracer) whyInterrupted(pod *corev1.Pod, stopped runtime.Stopped, at sim.Time) *chain {
	name, deleted := decision.Of(pod), t.whyPodDeleted(pod, at)
	if grace := t.Deletion(name, at).GracePeriod(); grace > 0 && stopped.Killed {
		text := "was killed, since its grace period of " + sentences.Duration(grace) + " ended before its requests did"
		d := inferred(name, at, decision.Refuses, "GracePeriodEnded", text, decision.Field(name, "spec.terminationGracePeriodSeconds"))
		d.Advice = "raise terminationGracePeriodSeconds above the time of the preStop hook and the longest request together"
		return t.explain(d, func() *chain { return deleted })
	}
	hasExited := func(s containers.ProgramStart) bool {
		return s.Object.UID == pod.UID && s.Container == stopped.Container && s.Terminated && s.Exit != nil
	}
	if deleted == nil || !slices.ContainsFunc(t.Cluster.Containers().ProgramStarts(), hasExited) {
		return nil
	}
	exit := link{At: at, About: name, Text: "has a program that exited after SIGTERM without answering its open requests"}
	found := deleted.withSuspectFields(name, "lifecycle.preStop").withRefusal(exit, false)
	return found.withAdvice("let the program finish its requests after SIGTERM, for example with http.Server.Shutdown")
}

// followErrorInputs follows the inputs of an error. pod is the one at which the request has failed, or nil.
func (t *Tracer) followErrorInputs(err error, inputs []decision.Input, pod *corev1.Pod, at sim.Time) *chain {
	d := &decision.Recorded{Decision: decision.Decision{Effect: decision.Acts, Inputs: inputs}, At: at}
	if pod != nil {
		d.About = decision.Of(pod)
	}
	found, _ := t.weigh(d)
	switch {
	case found == nil:
		return nil
	case found.Root.Kind == reports.CauseNode && pod != nil:
		return cmp.Or(t.whyLostWithNode(pod, at), found)
	case len(found.Links) == 1 && found.Source.Object.Resource != nil: // Nothing says yet what the change has to do with requests.
		return found.withRefusal(link{At: at, Text: decision.TextOf(err)}, isCertain(found, d)).withLasts(true)
	}
	return found
}

// whyNotListening says why a pod got a request before it listened.
func (t *Tracer) whyNotListening(pod *corev1.Pod, at sim.Time) *chain {
	name := decision.Of(pod)
	d := inferred(name, at, decision.Refuses, "NotListening", "was ready before it listened",
		decision.ContainerField(name, "", "readinessProbe"))
	d.Advice = "give the pods a readinessProbe that passes only when they listen"
	return t.explain(d, func() *chain { return t.whyCreated(name, at) })
}

// withSharedServices adds to the chain of a pod that does not listen the Services that select it beside the pods of another workload.
func (t *Tracer) withSharedServices(found *chain, pod *corev1.Pod, at sim.Time) *chain {
	text, ends := "also selects "+t.WorkloadOf(api.KeyOf(pod)).String(), pod.Spec.RestartPolicy != corev1.RestartPolicyAlways
	for _, s := range t.ServicesOf(pod, at) {
		if len(t.Producers(s.Namespace, labels.SelectorFromSet(s.Spec.Selector), at)) > 1 {
			if found = found.thenIfAny(link{At: at, About: decision.Of(s), Text: text, Minor: !ends}); ends {
				found = found.withAdvice("give the pods that do not serve other labels than those in the Service's selector")
			}
		}
	}
	return found
}

// whyWrongPort says why a pod does not listen at the port to which a request was sent.
func (t *Tracer) whyWrongPort(pod *corev1.Pod, what string, at sim.Time) *chain {
	name := decision.Of(pod)
	var inputs []decision.Input
	for _, s := range t.ServicesOf(pod, at) {
		inputs = append(inputs, decision.Field(decision.Of(s), "spec.ports.targetPort"), decision.Field(decision.Of(s), "spec.selector"))
	}
	inputs = append(inputs, decision.ContainerField(name, "", "ports"), decision.ContainerField(name, "", "image"))
	return t.explain(inferred(name, at, decision.Acts, "WrongPort", what, inputs...), nil)
}
