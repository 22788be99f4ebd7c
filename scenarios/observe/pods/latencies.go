package pods

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/sim"
)

// Latency is the time between two moments in the life of a pod.
type Latency struct {
	Name string
	// Goal says what a pod has done at the second moment, as in "8 pods never got a node".
	Goal string
	// span returns the two moments. The first is Never if the latency does not apply to the pod, and the second if the pod
	// did not get there.
	span func(*Pod) (from, to sim.Time)
	// endsAtBinding chooses the critical path. withoutPulls subtracts image pulls and init containers.
	endsAtBinding, withoutPulls bool
}

const gotNode, ran = "got a node", "ran"

// Scheduling is the scheduling latency: the time from a pod's creation to its binding.
var Scheduling = &Latency{Name: catalogue.CreateToSchedule, Goal: gotNode, endsAtBinding: true, span: func(p *Pod) (from, to sim.Time) {
	return onlyIf(p.Scheduled, p.Created), p.Bound
}}

// Startup is the time from a pod's creation until the API shows it as running.
var Startup = &Latency{Name: catalogue.PodStartup, Goal: ran, span: func(p *Pod) (from, to sim.Time) { return p.Created, p.Running }}

// Latencies have the names of ClusterLoader2's PodStartupLatency, in the order of its report. It takes all times from its watch, so that a
// pod runs when it is seen running.
var Latencies = []*Latency{
	Scheduling,
	{Name: "schedule_to_run", Goal: ran, span: func(p *Pod) (from, to sim.Time) { return p.Bound, p.Running }},
	{Name: "run_to_watch", Goal: ran, span: func(p *Pod) (from, to sim.Time) { return p.Running, p.Running }},
	{Name: "schedule_to_watch", Goal: ran, span: func(p *Pod) (from, to sim.Time) { return p.Bound, p.Running }},
	Startup,
}

// StatelessStartup is Startup for the pods without volumes of their own, less the time of image pulls and init containers. Unlike
// SIG Scalability's indicator, it includes the pods that did not fit at once.
var StatelessStartup = &Latency{Name: catalogue.PodStartupObjective, Goal: ran, withoutPulls: true, span: func(p *Pod) (from, to sim.Time) {
	return onlyIf(p.stateless, p.Created), p.Running
}}

// Stages are the consecutive parts of a pod's start. They end when its last scheduling attempt begins, when it is bound, when its
// images are pulled, when it is running, and when it is ready or has finished.
var Stages = []*Latency{stage(0, "queue"), stage(1, "scheduling"), stage(2, "images"), stage(3, "containers"), stage(4, "readiness")}

func stage(i int, name string) *Latency {
	return &Latency{Name: name, span: func(p *Pod) (from, to sim.Time) {
		pulled := onlyIf(p.Running != Never || p.pulling == Never, max(p.pulled, p.Bound))
		moments := [...]sim.Time{p.Created, onlyIf(p.Bound != Never, p.attempted), p.Bound, pulled, p.Running, p.Ready}
		return moments[i], moments[i+1]
	}}
}

func onlyIf(condition bool, at sim.Time) sim.Time {
	if condition {
		return at
	}
	return Never
}

// LatencyNamed returns one of Latencies, or nil.
func LatencyNamed(name string) *Latency {
	for _, l := range Latencies {
		if l.Name == name {
			return l
		}
	}
	return nil
}

// Wait is the value of a latency for one pod.
type Wait struct {
	Pod      *Pod
	From, To sim.Time
	Time     time.Duration
	// Unfinished is true if the pod never got there. To is then the end of the pod, or else of the run.
	Unfinished bool
}

// isOpen reports whether the pod could still get there. The pods of CronJobs do not count, because a run can end while one is starting.
func (w *Wait) isOpen() bool {
	return w.Unfinished && w.Pod.Ended == Never && w.Pod.Workload.Kind != "CronJob"
}

// wait returns false if the latency does not apply to a pod. Times before the origin do not count.
func (l *Latency) wait(p *Pod, origin, now sim.Time) (Wait, bool) {
	from, to := l.span(p)
	last := min(p.Ended, now)
	if from > last || p.existed || p.Created < origin && min(p.Bound, p.Ended) <= origin {
		return Wait{}, false
	}
	w := Wait{Pod: p, From: max(from, origin), To: max(min(to, last), origin), Unfinished: to > last}
	w.Time = w.To.Sub(w.From)
	if l.withoutPulls {
		w.Time -= p.pullTime + p.initTime
		if underWay := min(p.pulling, p.initializing); w.Unfinished && underWay < w.To {
			w.Time -= w.To.Sub(underWay)
		}
		w.Time = max(w.Time, 0)
	}
	return w, true
}

// example returns the critical path of a wait. That of a pod that never got there is unknown.
func (l *Latency) example(w *Wait) metrics.Example {
	x := metrics.Example{Value: w.Time, Interval: sim.Interval{Path: w.Pod.runningPath, From: w.From, To: w.To}}
	switch {
	case w.Unfinished:
		return metrics.Example{}
	case l.endsAtBinding:
		x.Interval.Path = w.Pod.bindingPath
	case l.withoutPulls:
		x.Without = metrics.BeforeStarting
	}
	return x
}
