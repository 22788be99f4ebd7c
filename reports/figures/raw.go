package figures

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// Number is something that a run has measured. Table, Name and Labels say what it is. The numbers of a time series differ in At only.
type Number struct {
	Table, Name, Labels string
	// At is in simulated seconds since the steps began. It is nil if the number is about the whole run.
	At    *float64
	Value float64
	Unit  string
}

// Raw returns every simulated number of a report. CSV has them, and a baseline checks that equal inputs give equal numbers.
//
// A number that earlier releases did not report belongs in a new table: a baseline can then tell that it is unknown, not different.
func Raw(r *reports.Report) []Number {
	c := &numbers{run: r}
	c.steps()
	c.verdicts()
	c.measurements()
	c.history("history", r.History)
	c.stepTotals()
	c.storeLoad()
	c.cluster()
	c.conditions()
	c.traffic()
	c.history("traffic history", r.TrafficHistory)
	c.applications()
	c.autoscaling()
	c.jobs()
	c.coverage()
	c.capacity()
	c.controllers()
	c.programs()
	c.boot()
	c.history("answer history", r.AnswerHistory)
	c.history("job history", r.JobHistory)
	c.phases()
	c.outages()
	c.unfinished()
	c.replay()
	c.meters()
	return c.all
}

type numbers struct {
	run *reports.Report
	all []Number
}

func (c *numbers) row(table, name, labels string, at *float64, value float64, unit string) {
	c.all = append(c.all, Number{table, name, labels, at, value, unit})
}

// timeIfAny adds a duration that older reports lack.
func (c *numbers) timeIfAny(table, name, labels string, seconds float64) {
	if seconds > 0 {
		c.row(table, name, labels, nil, seconds, "s")
	}
}

type namedCount struct {
	label string
	value int64
}

func (c *numbers) counts(table, name string, counts []namedCount) {
	for _, n := range counts {
		c.row(table, name, n.label, nil, float64(n.value), "")
	}
}

func (c *numbers) steps() {
	for i := range c.run.Timeline {
		s := &c.run.Timeline[i]
		if s.Started != nil && s.Ended != nil {
			c.row("steps", s.ID, "duration", s.Started, *s.Ended-*s.Started, "s")
		}
		if s.Convergence != nil {
			c.row("steps", s.ID, "convergence", s.Ended, *s.Convergence, "s")
		}
		if s.FaultActed != nil {
			c.row("faults", s.ID, "acted", s.Started, *s.FaultActed, "s")
		}
		if s.FaultEnded != nil {
			c.row("faults", s.ID, "ended", s.Started, *s.FaultEnded, "s")
		}
	}
}

// IsAboutUnfinished reports whether a run has a table of Raw only if its end has cut something short.
func IsAboutUnfinished(table string) bool { return table == "unfinished" || table == "lower bounds" }

// unfinished has the convergences after repairs, and what the end of the run has cut short.
func (c *numbers) unfinished() {
	optional := func(table, name, labels string, seconds *float64) {
		if seconds != nil {
			c.row(table, name, labels, nil, *seconds, "s")
		}
	}
	for i := range c.run.Timeline {
		s := &c.run.Timeline[i]
		optional("repairs", s.ID, "convergence", s.Repair)
		optional("unfinished", s.ID, "convergence at least", s.ConvergenceAtLeast)
		optional("unfinished", s.ID, "convergence after the repair at least", s.RepairAtLeast)
	}
	for i := range c.run.Latencies {
		l := &c.run.Latencies[i]
		if l.Mean > 0 {
			c.row("mean latencies", l.Name, "", nil, l.Mean, "ms")
		}
		if l.Unfinished > 0 {
			c.row("unfinished", l.Name, "counted", nil, float64(l.Unfinished), "")
		}
		if l.AtLeastFrom > 0 {
			c.row("lower bounds", l.Name, "from percentile", nil, l.AtLeastFrom, "")
		}
		if l.LeftOut > 0 {
			c.row("unfinished", l.Name, "left out", nil, float64(l.LeftOut), "")
		}
	}
	for i := range c.run.Measures {
		m := &c.run.Measures[i]
		if m.Unfinished > 0 {
			c.row("unfinished", m.Metric, m.Bound, nil, float64(m.Unfinished), "")
		}
		if m.AtLeast {
			c.row("lower bounds", m.Metric, m.Bound, nil, *m.Value, "")
		}
	}
	if a := c.run.Autoscaling; a != nil && a.ShortfallSeconds > 0 {
		c.row("shortfall", "pods", "", nil, a.ShortfallSeconds, "s")
	}
}

// verdicts are 1 for what held, 0 for what did not, and -1 for what was not decided.
func (c *numbers) verdicts() {
	held := func(v reports.Verdict) float64 {
		return map[reports.Verdict]float64{reports.Held: 1, reports.NotSeen: -1}[v]
	}
	c.row("run", "held", "", nil, held(c.run.Verdict()), "")
	for i := range c.run.Expectations {
		e := &c.run.Expectations[i]
		c.row("expectations", e.ID, e.Kind, e.At, held(e.Verdict), "")
		if e.JudgedShare != nil {
			c.row("judged shares", e.ID, "", nil, *e.JudgedShare, "")
		}
	}
	for i := range c.run.Measures {
		if m := &c.run.Measures[i]; m.Value != nil {
			c.row("measures", m.Metric, m.Bound, nil, *m.Value, "")
		}
	}
	for _, n := range c.run.NotMeasured() {
		c.row("not measured", n.Subject, "", nil, held(reports.NotSeen), "")
	}
}

func (c *numbers) measurements() {
	for i := range c.run.Latencies {
		l := &c.run.Latencies[i]
		labels := func(statistic string) string { return strings.Trim(l.Labels+","+statistic, ",") }
		c.row("latencies", l.Name, labels("count"), nil, float64(l.Count), "")
		c.row("latencies", l.Name, labels("p50"), nil, l.P50, "ms")
		c.row("latencies", l.Name, labels("p90"), nil, l.P90, "ms")
		c.row("latencies", l.Name, labels("p99"), nil, l.P99, "ms")
		c.row("latencies", l.Name, labels("max"), nil, l.Max, "ms")
	}
	for _, s := range c.run.Starts {
		c.row("starts", s.Name, "mean", nil, s.Mean, "ms")
		c.row("starts", s.Name, "count", nil, float64(s.Pods), "")
		c.row("starts", s.Name, "p50", nil, s.P50, "ms")
		c.row("starts", s.Name, "p99", nil, s.P99, "ms")
	}
	for _, q := range c.run.Requests {
		c.row("requests", q.Client, fmt.Sprintf("verb=%s,resource=%s,code=%d", q.Verb, q.Resource, q.Code), nil, float64(q.Count), "")
	}
	for _, cost := range c.run.Costs {
		c.row("cpu", cost.Operation, "", nil, cost.CPUSeconds, "s")
		c.row("operations", cost.Operation, "count", nil, float64(cost.Count), "")
		c.row("operations", cost.Operation, "share of cpu", nil, cost.Share, "")
	}
	for _, e := range c.run.Events {
		c.row("events", e.Reason, "type="+e.Type+",object="+e.Object, nil, float64(e.Count), "")
	}
	s := &c.run.Store
	for _, figure := range []struct {
		name  string
		value int64
	}{{"revision", s.Revision}, {"keys", s.Keys}, {"bytes", s.Bytes}, {"leader changes", s.LeaderChanges}, {"fsyncs", s.Fsyncs}} {
		c.row("store", figure.name, "", nil, float64(figure.value), "")
	}
	if s.SteadySeconds > 0 {
		c.row("heartbeats", "left out for", "", nil, s.SteadySeconds, "s")
		c.row("heartbeats", "requests left out", "", nil, float64(s.SkippedRequests), "")
	}
}

// history writes the least value of each interval, and the greatest one if that differs.
func (c *numbers) history(table string, h *reports.History) {
	if h == nil {
		return
	}
	for i := range h.Lines {
		l := &h.Lines[i]
		for j, low := range l.Low {
			at := h.From + float64(j)*h.Width
			c.row(table, l.Name, "low", &at, float64(low), "")
			if l.High[j] != low {
				c.row(table, l.Name, "high", &at, float64(l.High[j]), "")
			}
		}
	}
}

func (c *numbers) stepTotals() {
	totals := c.run.StepTotals
	if totals == nil {
		return
	}
	for _, t := range totals.Totals {
		if _, nanos := t.Sum(); t.AtLeast {
			c.row("lower bounds", t.Name, "sum", nil, float64(nanos)/1e9, "s")
		}
		for i, step := range totals.Steps {
			count, nanos := t.At(i)
			if count != 0 {
				c.row("step totals", t.Name, "step="+step+",count", nil, float64(count), "")
			}
			if nanos != 0 {
				c.row("step totals", t.Name, "step="+step+",sum", nil, float64(nanos)/1e9, "s")
			}
		}
	}
}

func (c *numbers) storeLoad() {
	l := c.run.StoreLoad
	if l == nil {
		return
	}
	c.counts("store totals", "requests", []namedCount{{"answered", l.Answered}, {"failed", l.Failed}, {"refused", l.Refused}})
	c.counts("store totals", "requests", []namedCount{{"lost", l.Lost()}})
	c.counts("store totals", "watches", []namedCount{{"events", l.Events}, {"progress notifications", l.Bookmarks}})
	c.counts("store totals", "leases", []namedCount{{"renewals", l.Renewals}, {"expiries", l.Expiries}})
	for _, e := range l.Elections {
		c.row("store members", e.Member, "elected in term", &e.At, float64(e.Term), "")
	}
	for _, e := range l.Exits {
		c.row("store members", e.Host, "exits", &e.At, float64(e.Times), "")
		c.row("store members", e.Host, "last exit", &e.At, e.Last, "s")
	}
	for _, w := range l.Windows {
		c.row("store load", "rate", "", &w.At, w.PerSecond, "1/s")
		c.row("store load", "answered", "", &w.At, float64(w.Answered), "")
		c.row("store load", "failed", "", &w.At, float64(w.Failed), "")
		c.row("store load", "write", "p50", &w.At, w.WriteP50, "ms")
		c.row("store load", "write", "p99", &w.At, w.WriteP99, "ms")
		c.row("store load", "read", "p50", &w.At, w.ReadP50, "ms")
		c.row("store load", "read", "p99", &w.At, w.ReadP99, "ms")
	}
}

func (c *numbers) cluster() {
	k := &c.run.Cluster
	first := k.Nodes
	if k.FirstNodes != nil {
		first = *k.FirstNodes
	}
	c.row("run", "duration", "", nil, c.run.SimulatedSeconds, "s")
	c.counts("cluster", "control plane", []namedCount{{"apiservers", int64(k.APIServers)}, {"etcd members", int64(k.EtcdMembers)}})
	c.counts("cluster", "at first", []namedCount{{"nodes", int64(first)}})
	c.counts("cluster", "at the end", []namedCount{{"nodes", int64(k.Nodes)}, {"pods", int64(k.PodsAtEnd)}, {"objects", int64(k.Objects)}})
}

// conditions lists the intervals in which the condition of each expectation was met or not.
func (c *numbers) conditions() {
	for _, t := range c.run.Trials {
		for _, s := range t.Spans {
			c.row("conditions", t.ID, fmt.Sprintf("met=%t", s.Met), &s.From, s.To-s.From, "s")
		}
	}
}

func (c *numbers) traffic() {
	for i := range c.run.Traffic {
		t := &c.run.Traffic[i]
		c.counts("traffic", t.Step, []namedCount{
			{"sent", t.Sent}, {"succeeded", t.Succeeded}, {"failed", t.Failed}, {"unsent", t.Unsent},
			{"retries", t.Retries}, {"aggregated", t.Aggregated},
		})
		if t.Ended != nil {
			c.row("traffic", t.Step, "ended", nil, *t.Ended, "s")
		}
		c.timeIfAny("traffic", t.Step, "lasted", t.Lasted)
		if t.Succeeded > 0 {
			c.row("traffic", t.Step, "mean", nil, t.Mean, "s")
			c.row("traffic", t.Step, "p50", nil, t.P50, "s")
			c.row("traffic", t.Step, "p90", nil, t.P90, "s")
			c.row("traffic", t.Step, "p99", nil, t.P99, "s")
			c.row("traffic", t.Step, "p99.9", nil, t.P999, "s")
		}
		for _, l := range t.Losses {
			labels := "cause=" + l.Cause + ",moment=" + l.Moment
			c.row("traffic", t.Step, labels+",lost", &l.First, float64(l.Count), "")
			c.row("traffic", t.Step, labels+",last", &l.First, l.Last, "s")
		}
	}
}

func (c *numbers) applications() {
	for _, a := range c.run.Applications {
		c.counts("applications", a.Name, []namedCount{
			{"containers", int64(a.Containers)}, {"received", a.Received}, {"rejected", a.Rejected},
			{"failed", a.Failed}, {"abandoned", a.Abandoned}, {"retries", a.Retries},
		})
		c.row("applications", a.Name, "cpu", nil, a.CPU, "s")
		c.row("applications", a.Name, "throttled", nil, a.Throttled, "s")
		c.timeIfAny("applications", a.Name, "busy", a.Busy)
		c.timeIfAny("applications", a.Name, "waited for a worker", a.ForWorker)
		c.timeIfAny("applications", a.Name, "waited for the CPU limit", a.ForCPULimit)
		c.timeIfAny("applications", a.Name, "waited for the node's CPU", a.ForNodeCPU)
		c.timeIfAny("applications", a.Name, "waited for calls", a.ForCalls)
	}
}

func (c *numbers) autoscaling() {
	a := c.run.Autoscaling
	if a == nil {
		return
	}
	c.row("autoscaling", "nodes", "cost", nil, a.CostDollars, "$")
	c.row("autoscaling", "nodes", "time", nil, a.NodeHours, "h")
	c.counts("autoscaling", "nodes", []namedCount{
		{"peak", int64(a.PeakNodes)}, {"launched", a.Launched}, {"terminated", a.Terminated},
		{"interrupted", a.Interrupted}, {"failed launches", a.FailedLaunches},
	})
	c.row("autoscaling", "pods", "evicted", nil, float64(a.EvictedPods), "")
	c.row("autoscaling", "pods", "unavailability", nil, a.UnavailabilitySeconds, "s")
}

// coverage lists how much the checks judged, and how often Schedules fired.
func (c *numbers) coverage() {
	for _, check := range c.run.Checks {
		c.row("checks", string(check.Guarantee), "judged share", nil, check.JudgedShare, "")
		for _, p := range check.Pauses {
			c.row("checks", string(check.Guarantee), "reason="+string(p.Reason)+",paused", nil, p.Seconds, "s")
		}
	}
	for _, s := range c.run.Schedules {
		c.counts("schedules", s.Step, []namedCount{{"fired", int64(s.Fired)}, {"forbidden", int64(s.Forbidden)}, {"missed", int64(s.Missed)}})
	}
}
