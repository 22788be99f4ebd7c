package ending

import (
	"fmt"
	"slices"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/controller/job"
	"github.com/fauxkube/fauxkube/cluster/controller/tainteviction"
	"github.com/fauxkube/fauxkube/cluster/controller/ttlafterfinished"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// timers is the outlook of the cluster at one event of the simulation.
type timers struct {
	event uint64
	at    sim.Time
	// evictions and deadlines have the time that is left for pods and for unfinished Jobs, by key.
	evictions, deadlines map[string]time.Duration
	// windows are the times for which pod autoscalers may react to a change. others has what is not a window or an eviction.
	windows, others []outlook.Due
}

// timers asks the components, at most once in an event.
func (r *Rule) timers() *timers {
	event, now := r.simulation.Steps(), r.simulation.Now()
	if r.asked != nil && r.asked.event == event && r.asked.at == now {
		return r.asked
	}
	all := &timers{event: event, at: now, evictions: map[string]time.Duration{}, deadlines: map[string]time.Duration{}}
	add := func(d outlook.Due) {
		switch {
		case d.Resource == api.Pods:
			all.evictions[d.Key] = d.In
		case d.AfterChange && d.Repeats:
			all.windows = append(all.windows, d)
		case d.Resource == api.Jobs:
			r.addJobTimer(all, d)
		default:
			d.Repeats = d.Repeats || r.isPutOffByCronJobs(d)
			all.others = append(all.others, d)
		}
	}
	if hasManager := r.cluster.Outlook(add); !hasManager {
		r.estimateManager(add)
	}
	r.asked = all
	return all
}

// sighting is when a timer was first reported, and when it was to end.
type sighting struct{ at, ends sim.Time }

// isPutOffByCronJobs reports whether a timer has been set again although only the objects of CronJobs have changed. Their pods can
// restart the timers of a node autoscaler for ever.
func (r *Rule) isPutOffByCronJobs(d outlook.Due) bool {
	if d.Repeats || d.AfterChange || d.Resource != nil || !r.state.HasCronObjects() {
		return false
	}
	now := r.simulation.Now()
	first, seen := r.sightings[d.What]
	if !seen || first.at < r.lastChange().Add(desired.Reaction) {
		r.sightings[d.What] = sighting{now, now.Add(d.In)}
		return false
	}
	return now.Add(d.In) > first.ends.Add(desired.Reaction)
}

func (r *Rule) addJobTimer(all *timers, d outlook.Due) {
	o, exists := r.cluster.Store().Get(api.Jobs, d.Key)
	if !exists || r.state.IsImported(o) {
		return
	}
	j := o.(*batchv1.Job)
	if job.End(j) == nil {
		all.deadlines[d.Key] = d.In
	}
	// The removal of a Job that has failed would only take the evidence away.
	if !r.state.HasCompletedBefore(j) && (health.JobFailure(j) == nil || r.watches(api.Jobs)) {
		d.Repeats = r.state.IsOfCronJob(j.UID)
		all.others = append(all.others, d)
	}
}

// estimateManager calculates from the objects what a controller manager that cannot be asked is going to do.
func (r *Rule) estimateManager(visit func(outlook.Due)) {
	store, now := r.cluster.Store(), r.simulation.Now()
	clock := r.simulation.Start().Add(now.Duration())
	for _, j := range api.Items[*batchv1.Job](store.List(api.Jobs, "", nil)) {
		job.Outlook(j, clock, visit)
		ttlafterfinished.Outlook(j, clock, visit)
	}
	for _, pod := range api.Items[*corev1.Pod](store.List(api.Pods, "", nil)) {
		if stay, leaves := r.toleration(pod); leaves {
			since := max(r.tainted[pod.Spec.NodeName], r.state.TimeOf(pod.Status.StartTime.Time))
			visit(tainteviction.Eviction(api.KeyOf(pod), since.Add(stay).Sub(now)))
		}
	}
	for _, hpa := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](store.List(api.HorizontalPodAutoscalers, "", nil)) {
		d := r.cluster.Topology().ControllerManager.PodAutoscaler.Window(hpa)
		visit(d)
		for _, c := range hpa.Status.Conditions {
			if c.Reason == "ScaleUpStabilized" || c.Reason == "ScaleUpLimit" || c.Reason == "ScaleDownLimit" ||
				c.Reason == "ScaleDownStabilized" && hpa.Status.CurrentReplicas > api.Deref(hpa.Spec.MinReplicas, 1) {
				d.Repeats = false
				visit(d)
			}
		}
	}
}

// toleration returns how long a pod that has started tolerates the taints of its node. The result is false if it may stay.
func (r *Rule) toleration(pod *corev1.Pod) (stay time.Duration, leaves bool) {
	node, exists := r.cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
	if !exists || pod.Status.StartTime == nil {
		return 0, false
	}
	return tainteviction.LeavesAfter(node.(*corev1.Node), pod)
}

// watches is Watches, which may be nil.
func (r *Rule) watches(kind *api.Resource) bool { return r.Watches != nil && r.Watches(kind) }

// eachTimer calls visit with the end of each timer that is neither a window nor an eviction.
func (r *Rule) eachTimer(visit func(d outlook.Due, at sim.Time)) {
	now := r.simulation.Now()
	_, converged := r.state.Since()
	for _, d := range r.timers().others {
		switch {
		case d.ThriceIn > 0 && now.Add(-d.ThriceIn) > max(r.state.LastDisturbance(), r.usageChanged): // It comes and goes by itself.
		case !d.AfterChange:
			visit(d, now.Add(d.In))
		case !converged || d.Resource != nil || r.watches(nil) || r.MeasuresConvergence:
			visit(d, max(r.lastChange(), r.usageChanged).Add(d.In))
		}
	}
}

// timersAhead adds the timers of the components.
func (r *Rule) timersAhead(a *judges.Agenda) {
	r.eachTimer(func(d outlook.Due, at sim.Time) { a.Add(at.Add(desired.Reaction), "%s", d.What) })
}

// decisiveTimersAhead adds the timers for which a run goes on beyond its horizon: those that end once and may change a verdict.
// Autoscalers of pods and kubelets can make pods unready. The others only matter to expectations and to convergence.
func (r *Rule) decisiveTimersAhead(a *judges.Agenda) {
	r.eachTimer(func(d outlook.Due, at sim.Time) {
		isDecisive := d.Resource == api.HorizontalPodAutoscalers || d.Resource == api.Nodes || r.watches(nil) ||
			r.MeasuresConvergence && isReaction(d)
		if d.Resource == api.Jobs {
			isDecisive = r.watches(api.Jobs) || r.watches(api.Pods)
		}
		if isDecisive && !d.Repeats && at <= a.Limit {
			a.Watch(at.Add(desired.Reaction), "%s", d.What)
		}
	})
}

// lateTimers returns an undecided finding for the first timer that ends after the run, and may change the verdict of an expectation.
func (r *Rule) lateTimers(tolerated *judges.Tolerated) (findings []reports.Finding) {
	if !r.watches(nil) {
		return nil
	}
	r.eachTimer(func(d outlook.Due, at sim.Time) {
		left := at.Sub(r.simulation.Now())
		if len(findings) > 0 || d.Repeats || left < 0 || d.Resource == api.Jobs && !r.watches(api.Jobs) {
			return
		}
		f := reports.Finding{Code: codeStillToCome, Reason: "Timer", Object: "cluster", Undecided: true}
		f.Message = fmt.Sprintf("%s up to %v after the run's end; set a longer spec.timeout", d.What, left.Round(time.Second))
		if d.Resource != nil {
			if o, exists := r.cluster.Store().Get(d.Resource, d.Key); !exists || tolerated.Excuses(o) {
				return
			}
			f.Objects = []reports.Ref{refs.To(d.Resource, d.Key)}
		}
		findings = append(findings, f)
	})
	return findings
}

// isReaction reports whether a timer delays the reaction to a step: that of an autoscaler of pods, or of a component with a long period.
func isReaction(d outlook.Due) bool {
	return !d.Repeats && (d.Scales || d.AfterChange || d.Resource == api.HorizontalPodAutoscalers)
}

// DueAutoscalers returns the autoscalers of pods for which such a timer is running. KEDA's timers count for the autoscaler that it owns.
func (r *Rule) DueAutoscalers() []*autoscalingv2.HorizontalPodAutoscaler {
	keys := map[string]bool{}
	r.eachTimer(func(d outlook.Due, at sim.Time) {
		if !d.Repeats && (d.Scales || d.Resource == api.HorizontalPodAutoscalers) && at > r.simulation.Now() {
			keys[d.Key] = true
		}
	})
	all := api.Items[*autoscalingv2.HorizontalPodAutoscaler](r.cluster.Store().List(api.HorizontalPodAutoscalers, "", nil))
	return slices.DeleteFunc(all, func(hpa *autoscalingv2.HorizontalPodAutoscaler) bool {
		owner := api.ControllerOf(&hpa.ObjectMeta)
		return !keys[""] && !keys[api.KeyOf(hpa)] && (owner == nil || !keys[api.Key(hpa.Namespace, owner.Name)])
	})
}

// LateReaction describes a reaction to the last change that a long timer may have delayed beyond the run's end, or returns "".
func (r *Rule) LateReaction() (what string) {
	r.eachTimer(func(d outlook.Due, at sim.Time) {
		if d.AfterChange && d.Resource == nil && at > r.simulation.Now() {
			what = d.What
		}
	})
	return what
}
