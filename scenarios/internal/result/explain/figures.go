package explain

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/measures"
)

// This file explains findings about requests and measures from the figures of the report.

func (q *inquiry) traffic(step string) *reports.Traffic {
	if i := slices.IndexFunc(q.report.Traffic, func(t reports.Traffic) bool { return t.Step == step }); i >= 0 {
		return &q.report.Traffic[i]
	}
	return nil
}

// lostRequests says in which situations requests were lost.
func (q *inquiry) lostRequests(f *reports.Finding, reading *reports.Reading) reports.Explanation {
	t := q.traffic(reading.Subject)
	if t == nil {
		return known(q.lastAct(f))
	}
	all, total := situations(slices.DeleteFunc(slices.Clone(t.Losses), func(l reports.Loss) bool {
		return reading.Key != "" && reading.Key != l.Cause && reading.Key != l.Moment
	}))
	var x reports.Explanation
	switch {
	case reading.Key == "" && t.Unsent > total:
		x.Text = layout.Grouped(t.Unsent) + " requests were not sent, since no pod ran that could send them"
	case total == 0:
		return known(q.lastAct(f))
	default:
		x = q.describeLosses(all, total)
	}
	// The losses are those of the whole step, but the expression may have seen only some of them.
	partly := reading.Since != "" || slices.ContainsFunc(q.report.Expectations, func(e reports.Expectation) bool {
		return e.ID == f.Subject && e.JudgedShare != nil && *e.JudgedShare < 1
	}) || f.At != nil && slices.ContainsFunc(all, func(l reports.Loss) bool { return l.First > *f.At })
	if x.Established = !partly || len(all) == 1 && t.Unsent == 0; partly {
		x.Text = "over the whole step, " + x.Text
	}
	return x
}

// situations adds up the losses of each situation, and returns the sums in the order in which they began.
func situations(losses []reports.Loss) (all []reports.Loss, total int64) {
	slices.SortStableFunc(losses, func(a, b reports.Loss) int { return cmp.Compare(a.First, b.First) })
	for _, l := range losses {
		total += l.Count
		if i := slices.IndexFunc(all, func(s reports.Loss) bool { return s.Moment == l.Moment }); i >= 0 {
			all[i].Count, all[i].Last = all[i].Count+l.Count, max(all[i].Last, l.Last)
		} else {
			all = append(all, l)
		}
	}
	return all, total
}

// describeLosses names the situation with which it began, and the one with most losses if that is another. A situation with less than a
// twentieth of the losses is not taken for the beginning.
func (q *inquiry) describeLosses(all []reports.Loss, total int64) reports.Explanation {
	most := slices.MaxFunc(all, func(a, b reports.Loss) int { return cmp.Compare(a.Count, b.Count) })
	first := all[slices.IndexFunc(all, func(l reports.Loss) bool { return l == most || 20*l.Count >= total })]
	from, to := layout.Moment(first.First), layout.Moment(max(first.Last, most.Last))
	text := "from " + from + " to " + to + ", "
	if from == to {
		text = "at " + from + ", "
	}
	if first.After != "" {
		text += "after step " + q.short(first.After) + ", "
	}
	if first.Count == 1 {
		text += "1 request was lost " + first.When
	} else {
		text += layout.Grouped(first.Count) + " requests were lost " + first.When
	}
	workload := q.workloadOf(first.Pod)
	short, replicas := q.replicas(workload, first.First)
	switch {
	case workload != "" && workload == short:
		text += " (first in " + workload + ", which then had " + replicas + ")"
	case workload != "":
		text += " (first in " + workload + ")"
	case first.Pod != "":
		text += " (first at pod " + first.Pod + ")"
	default:
		text += " (" + firstSentence(q.Redact(first.Example)) + ")"
	}
	if total -= first.Count; most != first {
		text, total = text+", then "+layout.Grouped(most.Count)+" "+most.When, total-most.Count
	}
	if total > 0 {
		text += ", and " + layout.Grouped(total) + " in other ways"
	}
	if down, clause := q.wentDown(first.First, max(first.Last, most.Last)); down != "" {
		return reports.Explanation{Text: text + "; in that time, " + clause, Focus: down}
	}
	if short != "" && short != workload {
		text += "; when it began, " + short + " had " + replicas
	}
	return reports.Explanation{Text: text, Focus: cmp.Or(short, q.part(workload))}
}

// wentDown returns the first workload whose available replicas fell to 0 between two moments, and a clause that names the first few in
// the order in which they fell. A request is often lost in front of the workload that is in trouble.
func (q *inquiry) wentDown(from, to float64) (first, clause string) {
	type fall struct {
		name     string
		interval int
	}
	var falls []fall
	for _, b := range q.report.Breakdowns {
		h := q.report.HistoryOf(b.Name)
		wanted, available := h.Line(reports.LineWanted), h.Line(reports.LineAvailable)
		if wanted == nil {
			continue
		}
		for i := max(int((from-h.From)/h.Width), 1); i <= min(int((to-h.From)/h.Width), len(wanted.Low)-1); i++ {
			if available.Low[i] == 0 && available.Low[i-1] > 0 && wanted.Low[i] > 0 {
				falls = append(falls, fall{b.Name, i})
				break
			}
		}
	}
	if len(falls) == 0 {
		return "", ""
	}
	slices.SortStableFunc(falls, func(a, b fall) int { return a.interval - b.interval })
	const named = 3
	clause = falls[0].name + " fell to 0 available replicas"
	for i, f := range falls[1:min(len(falls), named)] {
		if f.interval > falls[i].interval {
			clause += ", and then " + f.name
		} else {
			clause += ", as did " + f.name
		}
	}
	if more := len(falls) - named; more > 0 {
		clause += fmt.Sprintf(", and %d more", more)
	}
	return falls[0].name, clause
}

// replicas returns the workload that lacked most replicas at a time, or else the given one, and how many it had.
func (q *inquiry) replicas(workload string, at float64) (name, replicas string) {
	var lacking int64
	for _, p := range q.report.Breakdowns {
		h := q.report.HistoryOf(p.Name)
		wanted, available, i := h.Line(reports.LineWanted), h.Line(reports.LineAvailable), int((at-h.From)/h.Width)
		if wanted == nil || i < 0 || i >= len(wanted.Low) {
			continue
		}
		had, bound := available.High[i], ""
		if available.Low[i] != had {
			bound = "at most "
		}
		switch {
		case wanted.Low[i]-had > lacking:
			name, lacking = p.Name, wanted.Low[i]-had
			replicas = fmt.Sprintf("%s%d of %s", bound, had, layout.Count(int(wanted.Low[i]), "replica"))
		case lacking == 0 && p.Name == workload:
			name, replicas = p.Name, bound+layout.Count(int(had), "replica")
		}
	}
	return name, replicas
}

// slowRequests says when requests were slowest, and which application CPU limits held back. No run records where a request waited.
func (q *inquiry) slowRequests(reading *reports.Reading) reports.Explanation {
	peak, throttled, lost := "", "", ""
	h := q.report.TrafficHistory
	if line := h.Line(reports.LineLatency); line != nil && len(q.report.Traffic) == 1 {
		most := slices.Max(line.High)
		at := h.From + float64(float64(slices.Index(line.High, most))*h.Width)
		peak = fmt.Sprintf("the mean latency peaked at %s at %s", layout.Seconds(float64(most)/1000), layout.Moment(at))
	}
	if all := q.report.Applications; len(all) > 0 {
		if a := slices.MaxFunc(all, func(a, b reports.Application) int { return cmp.Compare(a.Throttled, b.Throttled) }); a.Throttled > 0 {
			throttled = fmt.Sprintf("CPU limits held application %s back for %s", a.Name, layout.Seconds(a.Throttled))
		}
	}
	if t := q.traffic(reading.Subject); t != nil && len(t.Losses) > 0 {
		lost = q.describeLosses(situations(slices.Clone(t.Losses))).Text
	}
	return known(peak, cmp.Or(throttled, lost))
}

// stagesOf lists the stages of a pod's start that each latency covers.
var stagesOf = map[string][]string{
	"pod_startup": {"queue", "scheduling", "images", "containers"}, "pod-startup-latency": {"queue", "scheduling", "containers"},
	"scheduler_pod_scheduling_sli_duration": {"queue", "scheduling"},
	"create_to_schedule":                    {"queue", "scheduling"}, "schedule_to_run": {"images", "containers"}, "schedule_to_watch": {"images", "containers"},
}

var stageWords = map[string]string{
	"queue": "waiting in the scheduler's queue", "scheduling": "being scheduled", "images": "waiting for images", "containers": "starting containers",
}

// measure says what is known about a measure that is out of its bounds.
func (q *inquiry) measure(f *reports.Finding, reading *reports.Reading) reports.Explanation {
	metric, _, _ := strings.Cut(reading.Subject, "{")
	for word := range strings.FieldsSeq(metric) { // A percentile may follow, and ClusterLoader2 puts the name of its measurement in front.
		if word = strings.TrimSuffix(word, "_seconds"); stagesOf[word] != nil {
			metric = word
		}
	}
	tooHigh := f.Value != nil && f.Value.Operator == "<="
	stages := slices.DeleteFunc(slices.Clone(q.report.Starts), func(s reports.Stage) bool { return !slices.Contains(stagesOf[metric], s.Name) })
	switch {
	case tooHigh && len(stages) > 0:
		s := slices.MaxFunc(stages, func(a, b reports.Stage) int { return cmp.Compare(a.P99, b.P99) })
		x := known(fmt.Sprintf("the longest stage was %s, with a p99 of %s", stageWords[s.Name], layout.Seconds(s.P99/1000)), q.saturation(), q.settings())
		x.Timing = true
		return x
	case tooHigh && (metric == measures.Convergence || metric == measures.Unavailability):
		if x := q.shortfall(q.ConvergesAfter[f.Subject]); x.Text != "" {
			return x
		}
	}
	return known(cmp.Or(q.saturation(), q.otherFinding()), q.settings())
}

// settings names the settings that are not at their defaults if they are few, and otherwise returns "".
func (q *inquiry) settings() string {
	const few = 3
	var changed []string
	for _, s := range q.report.Cluster.Settings {
		changed = append(changed, s.Name+"="+s.Value)
	}
	if len(changed) == 0 || len(changed) > few {
		return ""
	}
	return "the run had " + strings.Join(changed, ", ")
}

// shortfall says which workload lacked replicas longest: while the cluster converged after a step, or in the whole run if that is nil.
func (q *inquiry) shortfall(after *reports.Step) reports.Explanation {
	from, to := 0.0, math.Inf(1)
	if after != nil && after.Started != nil && after.Ended != nil && after.Convergence != nil {
		from, to = *after.Started, max(*after.Ended, *cmp.Or(after.FaultEnded, after.Ended))+*after.Convergence
	}
	name, began, seconds := q.longestShortfall(from, to)
	if name == "" {
		return reports.Explanation{}
	}
	text := fmt.Sprintf("%s lacked replicas for about %s, from %s on", name, layout.Moment(seconds), layout.Moment(began))
	if after != nil && began-from > float64(2*q.report.History.Width) {
		text = fmt.Sprintf("%s passed until %s lacked replicas, and about %s until it had them again", layout.Moment(began-from), name, layout.Moment(seconds))
	}
	if h := q.report.History; h.Line(reports.LineNodes) != nil {
		// The node was lost when the shortfall began, and the shortfall lasted as long as pods stay on such a node.
		nodes, i := h.Line(reports.LineNodes), int((began-h.From)/h.Width+.5)
		noticed := i + int(math.Ceil(convergence.QuietPeriod.Seconds()/h.Width))
		lost := i > 2 && noticed < len(nodes.Low) && nodes.Low[noticed] < nodes.High[i-3]
		if stays := q.tolerationOf(name); lost && stays > 0 && seconds >= stays-float64(2*h.Width) {
			text += ": its pods are evicted only when their node has been NotReady for " + layout.Moment(stays) + " (tolerationSeconds)"
		}
	}
	return reports.Explanation{Text: text, Timing: true, Focus: name}
}

// tolerationOf returns for how many seconds the pods of a workload stay on a lost node, or 0.
func (q *inquiry) tolerationOf(workload string) float64 {
	for _, pod := range q.Store.List(api.Pods, "", nil) {
		if seconds := toleration(pod.(*corev1.Pod)); seconds > 0 && q.workload(pod) == workload {
			return float64(seconds)
		}
	}
	return 0
}

// longestShortfall returns the workload that had too few available replicas for the longest time between two moments, or "".
func (q *inquiry) longestShortfall(from, to float64) (name string, began, seconds float64) {
	for _, p := range q.report.Breakdowns {
		h := q.report.HistoryOf(p.Name)
		wanted, available := h.Line(reports.LineWanted), h.Line(reports.LineAvailable)
		if wanted == nil {
			continue
		}
		var short []float64
		for i := range wanted.Low {
			if at := h.From + float64(float64(i)*h.Width); available.High[i] < wanted.Low[i] && at >= from && at < to {
				short = append(short, at)
			}
		}
		if s := float64(len(short)) * h.Width; s > seconds {
			name, began, seconds = p.Name, short[0], s
		}
	}
	return name, began, seconds
}
