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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// lossQuestions asks why a request was lost.
type lossQuestions struct {
	*inquiry
	changes  *changeQuestions
	inputs   *inputQuestions
	latency  *latencyQuestions
	nodes    *nodeQuestions
	objects  *objectQuestions
	pods     *podQuestions
	services *serviceQuestions
}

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
func (q *lossQuestions) lost(of Losses) *trails.Trail {
	all, total := q.lossesOf(of)
	type vote struct {
		trail *trails.Trail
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
		found := q.failed(w.Err, w.At)
		i := slices.IndexFunc(votes, func(v *vote) bool { return trails.HaveOneSource(v.trail, found) })
		if i < 0 {
			i, votes = len(votes), append(votes, &vote{trail: found, wait: w})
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
		best.trail = best.trail.OnlySeen()
	}
	return best.trail.Continued(trails.Link{At: best.wait.At, Text: text}).AboutRequests()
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
func (q *lossQuestions) lossesOf(of Losses) (all []*decision.Wait, total int64) {
	for _, w := range q.Decisions.Waits() {
		sent := w.At.Add(-w.Longest)
		switch {
		case w.For != decision.ForNothing || w.Step != of.Step || sent < of.Since:
		case of.Key != "" && of.Key != w.Cause && of.Key != w.Moment:
		case of.OutsideFaults && slices.ContainsFunc(q.Harms, func(h past.Harm) bool { return h.Step.Fault && h.LastsAt(sent) }):
		default:
			all, total = append(all, w), total+w.Count
		}
	}
	return all, total
}

// failed says why a request has ended with an error at a time.
func (q *lossQuestions) failed(err error, at sim.Time) *trails.Trail {
	f, hasMoment := errors.AsType[*runtime.Failure](err)
	var pod *corev1.Pod
	if hasMoment && f.Pod != "" {
		pod, _ = q.LastKnown(decision.Pod(f.Pod), at).(*corev1.Pod)
	}
	if inputs := decision.InputsOf(err); inputs != nil {
		return q.byInputs(err, inputs, pod, at)
	}
	if pod == nil {
		return nil
	}
	switch name, stopped := decision.Of(pod), api.Deref(f.Stopped, runtime.Stopped{}); f.Moment {
	case runtime.Interrupted:
		return cmp.Or(q.interrupted(pod, stopped, at), q.services.stillListed(pod, stopped, at, at))
	case runtime.Terminating:
		return q.services.stillListed(pod, stopped, at, at)
	case runtime.Crashed:
		if stopped.Exited && stopped.ExitCode == 0 && pod.Spec.RestartPolicy != corev1.RestartPolicyAlways {
			text := "has a container " + stopped.Container + " that had completed"
			d := own(name, at, decision.Refuses, "Completed", text, decision.Field(name, "metadata.labels"))
			return q.selected(q.inputs.explain(d, nil), pod, at)
		}
		return q.selected(cmp.Or(q.pods.lastEnd(pod, at), q.pods.notServing(pod, at)), pod, at)
	case runtime.Overloaded:
		return q.latency.overload(name, at)
	case runtime.Full:
		return q.full(pod, f.What, at)
	case runtime.Exhausted:
		return q.exhausted(name, f.What, at)
	case runtime.Starting:
		return q.selected(cmp.Or(q.pods.lastEnd(pod, at), q.notListening(pod, at)), pod, at)
	case runtime.Serving:
		return q.latency.slowest(q.waits.Reach(f.Pod), at.Add(-election), at, 0)
	case runtime.Connecting:
		return q.selected(q.wrongPort(pod, f.What, at), pod, at)
	}
	return q.objects.unready(decision.Of(pod), at)
}

// interrupted says why a container of a deleted pod has ended with requests in progress. It is nil unless its grace period was over, or
// its built program has exited.
func (q *lossQuestions) interrupted(pod *corev1.Pod, stopped runtime.Stopped, at sim.Time) *trails.Trail {
	name, deleted := decision.Of(pod), q.pods.deleted(pod, at)
	if grace := q.LastWhere(name, at, (*past.Version).Deletes).GracePeriod(); grace > 0 && stopped.Killed {
		text := "was killed, since its grace period of " + sentences.Duration(grace) + " ended before its requests did"
		d := own(name, at, decision.Refuses, "GracePeriodEnded", text, decision.Field(name, "spec.terminationGracePeriodSeconds"))
		d.Advice = "raise terminationGracePeriodSeconds above the time of the preStop hook and the longest request together"
		return q.inputs.explain(d, func() *trails.Trail { return deleted })
	}
	hasExited := func(s containers.ProgramStart) bool {
		return s.Object.UID == pod.UID && s.Container == stopped.Container && s.Terminated && s.Exit != nil
	}
	if deleted == nil || !slices.ContainsFunc(q.Cluster.Containers().ProgramStarts(), hasExited) {
		return nil
	}
	exit := trails.Link{At: at, About: name, Text: "has a program that exited after SIGTERM without answering its open requests"}
	found := deleted.SuspectingFields(name, "lifecycle.preStop").RefusedBy(exit, false)
	return found.Advising("let the program finish its requests after SIGTERM, for example with http.Server.Shutdown")
}

// byInputs follows the inputs of an error. pod is the one at which the request has failed, or nil.
func (q *lossQuestions) byInputs(err error, inputs []decision.Input, pod *corev1.Pod, at sim.Time) *trails.Trail {
	d := &decision.Recorded{Decision: decision.Decision{Effect: decision.Acts, Inputs: inputs}, At: at}
	if pod != nil {
		d.About = decision.Of(pod)
	}
	found, _ := q.inputs.weigh(d)
	switch {
	case found == nil:
		return nil
	case found.Root.Kind == reports.CauseNode && pod != nil:
		return cmp.Or(q.nodes.onLostNode(pod, at), found)
	case len(found.Links) == 1 && found.Source.Object.Resource != nil: // Nothing says yet what the change has to do with requests.
		return found.RefusedBy(trails.Link{At: at, Text: decision.TextOf(err)}, isCertain(found, d)).Lasting(true)
	}
	return found
}

// notListening says why a pod got a request before it listened.
func (q *lossQuestions) notListening(pod *corev1.Pod, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	d := own(name, at, decision.Refuses, "NotListening", "was ready before it listened",
		decision.ContainerField(name, "", "readinessProbe"))
	d.Advice = "give the pods a readinessProbe that passes only when they listen"
	return q.inputs.explain(d, func() *trails.Trail {
		if all := q.History(name, at); len(all) > 0 {
			return q.changes.why(all[0].Creation())
		}
		return nil
	})
}

// selected adds to the trail of a pod that does not listen the Services that select it beside the pods of another workload.
func (q *lossQuestions) selected(found *trails.Trail, pod *corev1.Pod, at sim.Time) *trails.Trail {
	text, ends := "also selects "+q.WorkloadOf(api.KeyOf(pod)).String(), pod.Spec.RestartPolicy != corev1.RestartPolicyAlways
	for _, s := range q.ServicesOf(pod, at) {
		if len(q.Producers(s.Namespace, labels.SelectorFromSet(s.Spec.Selector), at)) > 1 {
			if found = found.Continued(trails.Link{At: at, About: decision.Of(s), Text: text, Minor: !ends}); ends {
				found = found.Advising("give the pods that do not serve other labels than those in the Service's selector")
			}
		}
	}
	return found
}

// wrongPort says why a pod does not listen at the port to which a request was sent.
func (q *lossQuestions) wrongPort(pod *corev1.Pod, what string, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	var inputs []decision.Input
	for _, s := range q.ServicesOf(pod, at) {
		inputs = append(inputs, decision.Field(decision.Of(s), "spec.ports.targetPort"), decision.Field(decision.Of(s), "spec.selector"))
	}
	inputs = append(inputs, decision.ContainerField(name, "", "ports"), decision.ContainerField(name, "", "image"))
	return q.inputs.explain(own(name, at, decision.Acts, "WrongPort", what, inputs...), nil)
}
