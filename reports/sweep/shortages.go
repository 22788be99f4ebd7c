package sweep

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
)

// shortage is something that a run's record shows to be saturated.
type shortage struct {
	// name is short, such as "the workers of shop/web". evidence has the figures, and advice says what to change.
	name, evidence, advice string
}

// These are shares of the time for which an application's requests have had a worker.
const (
	// longWait is the wait from which a resource counts as saturated.
	longWait = .5
	// holdingWait is enough to blame the CPU if requests also queue: the workers are then short because they wait for it.
	holdingWait = .2
)

// requestShortages returns what is saturated for the requests of a step. If the step has lost requests to overload, those are the
// places at which it has lost them. Otherwise they are all saturated applications.
func requestShortages(r *reports.Report, t *reports.Traffic) (all []shortage) {
	if overloadLosses(r, t) == 0 {
		return applicationShortages(r.Applications)
	}
	for i := range t.Losses {
		for _, s := range lossShortages(r, &t.Losses[i]) {
			if !slices.ContainsFunc(all, func(known shortage) bool { return known.name == s.name }) {
				all = append(all, s)
			}
		}
	}
	return all
}

// overloadLosses counts the requests of a step that were lost because something was saturated.
func overloadLosses(r *reports.Report, t *reports.Traffic) (count int64) {
	for i := range t.Losses {
		if l := &t.Losses[i]; len(lossShortages(r, l)) > 0 {
			count += l.Count
		}
	}
	return count
}

const codeDNSOverloaded reports.Code = "dns-overloaded"

// lossShortages returns what was saturated where some requests were lost, or nothing if they were lost for another reason.
func lossShortages(r *reports.Report, l *reports.Loss) []shortage {
	evidence, place := "the first request lost there: "+l.Example, cmp.Or(l.Application, "pod "+l.Pod)
	switch runtime.Moment(l.Moment) {
	case runtime.Overloaded:
		if all := shortagesBehind(r.Applications, l.Application); len(all) > 0 {
			return all
		}
		return []shortage{{name: place, evidence: evidence, advice: "more replicas"}}
	case runtime.Full:
		return []shortage{{name: "the connections of " + place, evidence: evidence, advice: "a higher maxConnections, or smaller pools"}}
	case runtime.Exhausted:
		return []shortage{{name: "a pool of connections", evidence: evidence, advice: "a higher pool.max, or faster answers to its calls"}}
	case runtime.Resolving:
		if i := slices.IndexFunc(r.NoteValues, func(n reports.Note) bool { return n.Code == codeDNSOverloaded }); i >= 0 {
			return []shortage{{name: "the cluster's DNS", evidence: r.NoteValues[i].Message, advice: "more replicas of coredns"}}
		}
	default:
	}
	return nil
}

// shortagesBehind returns the shortage of the application with a name. If its workers mostly wait for calls, the cause can be in
// another application, so it returns the shortages of all.
func shortagesBehind(applications []reports.Application, name string) []shortage {
	own := slices.DeleteFunc(slices.Clone(applications), func(a reports.Application) bool { return a.Name != name })
	if slices.ContainsFunc(own, waitsForCalls) {
		return applicationShortages(applications)
	}
	return applicationShortages(own)
}

func waitsForCalls(a reports.Application) bool { return a.Busy > 0 && a.ForCalls >= longWait*a.Busy }

// applicationShortages puts the applications that wait for others last, and otherwise the longest waits first.
func applicationShortages(applications []reports.Application) (all []shortage) {
	weight := func(a reports.Application) float64 {
		if waitsForCalls(a) {
			return 0
		}
		return a.ForWorker + a.ForCPULimit + a.ForNodeCPU
	}
	byWeight := func(a, b reports.Application) int { return cmp.Compare(weight(b), weight(a)) }
	for _, a := range slices.SortedStableFunc(slices.Values(applications), byWeight) {
		if s, found := applicationShortage(a); found {
			all = append(all, s)
		}
	}
	return all
}

func applicationShortage(a reports.Application) (s shortage, found bool) {
	if a.Busy == 0 { // The report is older, or no request was answered.
		return shortage{name: "the queue of " + a.Name, evidence: queueText(a), advice: "more replicas"}, a.Rejected > 0
	}
	queued := a.Rejected > 0 || a.ForWorker >= longWait*a.Busy
	cpu := max(a.ForCPULimit, a.ForNodeCPU) / a.Busy
	switch {
	case cpu >= longWait || queued && cpu >= holdingWait:
		s = shortage{name: "the CPU limit of " + a.Name, advice: "a higher CPU limit, or more replicas"}
		if a.ForNodeCPU > a.ForCPULimit {
			s = shortage{name: "the CPU of the nodes that run " + a.Name, advice: "larger nodes, or replicas on more nodes"}
		}
		s.evidence = "the workers waited for CPU time during " + units.Percent(cpu) + " of their work"
	case !queued:
		return s, false
	case waitsForCalls(a):
		s = shortage{name: "the calls of " + a.Name}
		s.advice = "faster answers to them, a higher pool.max if they have a pool, or a higher concurrency if they have none"
		s.evidence = "its workers waited for calls during " + units.Percent(a.ForCalls/a.Busy) + " of their work"
	default:
		s = shortage{name: "the workers of " + a.Name, evidence: queueText(a), advice: "more replicas, or a higher concurrency"}
	}
	return s, true
}

func queueText(a reports.Application) string {
	full := fmt.Sprintf("the full queue rejected %s of %s requests", units.Grouped(a.Rejected), units.Grouped(a.Received))
	wait := "requests waited " + units.Seconds(a.ForWorker/float64(max(a.Received-a.Rejected, 1))) + " for a worker on average"
	switch {
	case a.Rejected == 0:
		return wait
	case a.ForWorker == 0:
		return full
	}
	return wait + ", and " + full
}

// controlPlaneShortages returns a shortage for each entry of Saturation that is worth a note.
func controlPlaneShortages(r *reports.Report) (all []shortage) {
	for i := range r.Saturation {
		s := &r.Saturation[i]
		if len(reports.SaturationNotes(r.Saturation[i:i+1])) == 0 {
			continue
		}
		one := shortage{evidence: s.String()}
		switch s.Resource {
		case reports.CPU:
			one.name, one.advice = "the CPU of the control plane", "more cores, with --set controlPlane.cpu=auto"
		case reports.Disk:
			one.name, one.advice = "the disk of etcd", "a faster disk"
		case reports.Seats:
			one.name, one.advice = "priority level "+s.Part+" of the API server", "more seats for this level"
		case reports.RateLimit:
			one.name, one.advice = "the rate limit of "+cmp.Or(s.Part, s.Component), "a higher QPS for "+s.Component
		}
		if !slices.ContainsFunc(all, func(known shortage) bool { return known.name == one.name }) {
			all = append(all, one)
		}
	}
	return all
}

// jobResources has the causes of waiting that are shortages. The others depend on the scheduler.
var jobResources = map[reports.WaitingCause]shortage{
	reports.WaitedForGPUs:     {name: "the GPUs of the cluster", advice: "more nodes with GPUs"},
	reports.WaitedForCPUs:     {name: "the CPUs of the cluster", advice: "more nodes"},
	reports.WaitedForMemory:   {name: "the memory of the cluster", advice: "more nodes"},
	reports.WaitedForPodLimit: {name: "the number of pods that a node takes", advice: "more nodes, or more pods in the pool's capacity"},
	reports.WaitedForQuota:    {name: "a quota", advice: "a larger quota"},
}

// jobShortages returns the resource for which jobs have waited most of the time, if there is one.
func jobShortages(j reports.ReplayedJobs) []shortage {
	for _, w := range j.Waiting {
		s, isResource := jobResources[reports.WaitingCause(w.Cause)]
		if isResource && w.Seconds > j.Metrics[meanWait]/2 {
			s.evidence = fmt.Sprintf("jobs waited %s on average, and %s of that for this reason",
				units.Seconds(j.Metrics[meanWait]), units.Seconds(w.Seconds))
			return []shortage{s}
		}
	}
	return nil
}
