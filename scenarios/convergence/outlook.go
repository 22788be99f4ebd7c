package convergence

import (
	"fmt"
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
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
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
func (t *Tracker) timers() *timers {
	event, now := t.simulation.Steps(), t.simulation.Now()
	if t.asked != nil && t.asked.event == event && t.asked.at == now {
		return t.asked
	}
	all := &timers{event: event, at: now, evictions: map[string]time.Duration{}, deadlines: map[string]time.Duration{}}
	add := func(d outlook.Due) {
		switch {
		case d.Resource == api.Pods:
			all.evictions[d.Key] = d.In
		case d.AfterChange && d.Repeats:
			all.windows = append(all.windows, d)
		case d.Resource == api.Jobs:
			t.addJobTimer(all, d)
		default:
			d.Repeats = d.Repeats || t.isPutOffByCronJobs(d)
			all.others = append(all.others, d)
		}
	}
	if hasManager := t.cluster.Outlook(add); !hasManager {
		t.estimateManager(add)
	}
	t.asked = all
	return all
}

// sighting is when a timer was first reported, and when it was to end.
type sighting struct{ at, ends sim.Time }

// isPutOffByCronJobs reports whether a timer has been set again although only the objects of CronJobs have changed. Their pods can
// restart the timers of a node autoscaler for ever.
func (t *Tracker) isPutOffByCronJobs(d outlook.Due) bool {
	if d.Repeats || d.AfterChange || d.Resource != nil || !t.HasCronObjects() {
		return false
	}
	now := t.simulation.Now()
	first, seen := t.sightings[d.What]
	if !seen || first.at < t.lastChange().Add(reaction) {
		t.sightings[d.What] = sighting{now, now.Add(d.In)}
		return false
	}
	return now.Add(d.In) > first.ends.Add(reaction)
}

func (t *Tracker) addJobTimer(all *timers, d outlook.Due) {
	o, exists := t.cluster.Store().Get(api.Jobs, d.Key)
	if !exists || t.isOfImport(o) {
		return
	}
	j := o.(*batchv1.Job)
	if job.End(j) == nil {
		all.deadlines[d.Key] = d.In
	}
	// The removal of a Job that has failed would only take the evidence away.
	if !t.hasCompletedBefore(j) && (health.JobFailure(j) == nil || t.watches(api.Jobs)) {
		d.Repeats = t.turnover[j.UID] != nil
		all.others = append(all.others, d)
	}
}

// estimateManager calculates from the objects what a controller manager that cannot be asked is going to do.
func (t *Tracker) estimateManager(visit func(outlook.Due)) {
	store, now := t.cluster.Store(), t.simulation.Now()
	clock := t.simulation.Start().Add(now.Duration())
	for _, j := range api.Items[*batchv1.Job](store.List(api.Jobs, "", nil)) {
		job.Outlook(j, clock, visit)
		ttlafterfinished.Outlook(j, clock, visit)
	}
	for _, pod := range api.Items[*corev1.Pod](store.List(api.Pods, "", nil)) {
		if stay, leaves := t.toleration(pod); leaves {
			since := max(t.tainted[pod.Spec.NodeName], t.time(pod.Status.StartTime.Time))
			visit(tainteviction.Eviction(api.KeyOf(pod), since.Add(stay).Sub(now)))
		}
	}
	for _, hpa := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](store.List(api.HorizontalPodAutoscalers, "", nil)) {
		d := t.cluster.Topology().ControllerManager.PodAutoscaler.Window(hpa)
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
func (t *Tracker) toleration(pod *corev1.Pod) (stay time.Duration, leaves bool) {
	node, exists := t.cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
	if !exists || pod.Status.StartTime == nil {
		return 0, false
	}
	return tainteviction.LeavesAfter(node.(*corev1.Node), pod)
}

// watches is Watches, which may be nil.
func (t *Tracker) watches(r *api.Resource) bool { return t.Watches != nil && t.Watches(r) }

// eachTimer calls visit with the end of each timer that is neither a window nor an eviction.
func (t *Tracker) eachTimer(visit func(d outlook.Due, at sim.Time)) {
	now := t.simulation.Now()
	_, converged := t.Since()
	for _, d := range t.timers().others {
		switch {
		case d.ThriceIn > 0 && now.Add(-d.ThriceIn) > max(t.disturbed, t.usageChanged): // It comes and goes by itself.
		case !d.AfterChange:
			visit(d, now.Add(d.In))
		case !converged || d.Resource != nil || t.watches(nil):
			visit(d, max(t.lastChange(), t.usageChanged).Add(d.In))
		}
	}
}

// timersAhead adds the timers of the components.
func (t *Tracker) timersAhead(a *judges.Agenda) {
	t.eachTimer(func(d outlook.Due, at sim.Time) { a.Add(at.Add(reaction), "%s", d.What) })
}

// decisiveTimersAhead adds the timers for which a run goes on beyond its horizon: those that end once and may change a verdict.
// Autoscalers of pods and kubelets can make pods unready. The others only matter to expectations.
func (t *Tracker) decisiveTimersAhead(a *judges.Agenda) {
	t.eachTimer(func(d outlook.Due, at sim.Time) {
		isDecisive := d.Resource == api.HorizontalPodAutoscalers || d.Resource == api.Nodes || t.watches(nil)
		if d.Resource == api.Jobs {
			isDecisive = t.watches(api.Jobs) || t.watches(api.Pods)
		}
		if isDecisive && !d.Repeats && at <= a.Limit {
			a.Watch(at.Add(reaction), "%s", d.What)
		}
	})
}

// LateTimers returns an undecided finding for the first timer that ends after the run, and may change the verdict of an expectation.
func (t *Tracker) LateTimers(tolerated *judges.Tolerated) (findings []reports.Finding) {
	if !t.watches(nil) {
		return nil
	}
	t.eachTimer(func(d outlook.Due, at sim.Time) {
		left := at.Sub(t.simulation.Now())
		if len(findings) > 0 || d.Repeats || left < 0 || d.Resource == api.Jobs && !t.watches(api.Jobs) {
			return
		}
		f := reports.Finding{Code: codeStillToCome, Reason: "Timer", Object: "cluster", Undecided: true}
		f.Message = fmt.Sprintf("%s up to %v after the run's end; set a longer spec.timeout", d.What, left.Round(time.Second))
		if d.Resource != nil {
			if o, exists := t.cluster.Store().Get(d.Resource, d.Key); !exists || tolerated.Excuses(o) {
				return
			}
			f.Objects = []reports.Ref{refs.To(d.Resource, d.Key)}
		}
		findings = append(findings, f)
	})
	return findings
}

// LateReaction describes a reaction to the last change that a long timer may have delayed beyond the run's end, or returns "".
func (t *Tracker) LateReaction() (what string) {
	t.eachTimer(func(d outlook.Due, at sim.Time) {
		if d.AfterChange && d.Resource == nil && at > t.simulation.Now() {
			what = d.What
		}
	})
	return what
}
