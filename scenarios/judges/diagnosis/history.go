package diagnosis

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// repeatedDeaths returns the series of a container that has died more than once, or nil.
func repeatedDeaths(t *desired.Tracker, pod *corev1.Pod, container string) *health.Series {
	if p := health.Of(t.Cluster).Replica(pod); p != nil {
		// For a container that cannot start, the kubelet's message says more.
		if s := p.Series(container); s != nil && s.Repeated && s.Last.Ran > 0 {
			return s
		}
	}
	return nil
}

// history returns what the judges find in the record of health, unless the diagnosis has found it in the present state.
func (d *diagnosis) history(tolerated *judges.Tolerated) (findings []reports.Finding, notes []reports.Note) {
	t := d.tracker
	deaths, schedules := t.Restarts(), t.CronJobs()
	deaths.Warning = func(pod *corev1.Pod) string { return d.lastWarning(api.Pods.Kind, pod).Text }
	deaths.Excused = func(w *health.Workload, pod *corev1.Pod) bool {
		top := cmp.Or(w.Object, api.Object(pod))
		wasBroken := t.Baseline.Short(top.GetUID()) && t.Desired(top) && !t.Baseline.HasNewTemplate(top)
		return wasBroken || d.crashing[pod.UID] || tolerated.Excuses(pod) || tolerated.Excuses(top)
	}
	schedules.Explain = func(pod *corev1.Pod) string { return d.podReason(pod).Text }
	schedules.Excused = func(o api.Object) bool {
		onlyStarting, hasBrokenPods := d.owners[o.GetUID()]
		return hasBrokenPods && !onlyStarting || tolerated.Excuses(o)
	}
	for _, j := range []judges.Judge{deaths, schedules} {
		found, noted := j.Report()
		findings, notes = append(findings, found...), append(notes, noted...)
	}
	return findings, notes
}

// historyNotes returns notes about deaths of containers that are no finding, and about CronJobs that are not judged.
func historyNotes(t *desired.Tracker) []reports.Note {
	store := t.Cluster.Store()
	_, notes := (&diagnosis{tracker: t, store: store}).history(judges.NewTolerated(store, nil))
	return notes
}
