package verdict

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/sim"
)

// StepTotals attributes the growth of each total to the step during which it happened.
type StepTotals struct {
	steps  []string
	began  []sim.Time
	totals []reports.Total
	index  map[string]int
	// now has the current value of each total, and seen the part that is already attributed.
	now, seen []amount
}

type amount struct{ count, nanos int64 }

// NewStepTotals returns totals whose first step is the boot.
func NewStepTotals() *StepTotals {
	return &StepTotals{steps: []string{"boot"}, began: []sim.Time{0}, index: map[string]int{}}
}

// Begin attributes further growth to a new step.
func (c *StepTotals) Begin(r *Records, step string) {
	c.end(r)
	c.steps, c.began = append(c.steps, step), append(c.began, r.Cluster.Simulation().Now())
}

// end attributes the growth so far to the current step.
func (c *StepTotals) end(r *Records) {
	clear(c.now)
	eachTotal(r, c.add)
	last := len(c.steps) - 1
	for i := range c.totals {
		t := &c.totals[i]
		for len(t.Count) <= last {
			t.Count, t.Nanos = append(t.Count, 0), append(t.Nanos, 0)
		}
		t.Count[last] += c.now[i].count - c.seen[i].count
		t.Nanos[last] += c.now[i].nanos - c.seen[i].nanos
		c.seen[i] = c.now[i]
	}
}

func (c *StepTotals) add(name string, count, nanos int64) {
	i, known := c.index[name]
	if !known {
		i = len(c.totals)
		c.index[name] = i
		c.totals, c.now, c.seen = append(c.totals, reports.Total{Name: name}), append(c.now, amount{}), append(c.seen, amount{})
	}
	c.now[i].count += count
	c.now[i].nanos += nanos
}

// Report ends the last step and returns a copy of the totals, because a served cluster continues after its report.
func (c *StepTotals) Report(r *Records) *reports.StepTotals {
	c.end(r)
	totals := slices.Clone(c.totals)
	for i, t := range totals {
		totals[i].Count, totals[i].Nanos = slices.Clone(t.Count), slices.Clone(t.Nanos)
	}
	for i := range totals {
		totals[i].AtLeast = totals[i].Name == reports.Unavailability && measures.Workloads{}.Missing(health.Of(r.Cluster)).Lasts
	}
	return &reports.StepTotals{Steps: slices.Clone(c.steps), Totals: append(c.ofPods(r.AllPods()), totals...)}
}

// ofPods attributes each wait of a pod to the step during which it began.
func (c *StepTotals) ofPods(q pods.Query) (all []reports.Total) {
	add := func(name string, l *pods.Latency) {
		t := reports.Total{Name: name, Count: make(reports.Numbers, len(c.steps)), Nanos: make(reports.Numbers, len(c.steps))}
		for w := range q.Waits(l) {
			next, _ := slices.BinarySearch(c.began, w.From+1)
			t.Count[next-1]++
			t.Nanos[next-1] += w.Time.Nanoseconds()
		}
		if count, _ := t.Sum(); count > 0 {
			all = append(all, t)
		}
	}
	for _, l := range pods.Latencies {
		add(l.Name, l)
	}
	for _, stage := range pods.Stages {
		add(reports.StageName(stage.Name), stage)
	}
	add(catalogue.PodStartupObjective, pods.StatelessStartup)
	return all
}

// eachTotal visits what has been measured so far. Several amounts may have the same name.
func eachTotal(r *Records, visit func(name string, count, nanos int64)) {
	latency := func(name, metric string, labelPairs ...string) {
		if count, nanos := r.Ledger.Total(metric, labelPairs...); count > 0 {
			visit(name, count, nanos)
		}
	}
	latency(APICallObjective, APICalls)
	latency(NetworkProgrammingObjective, NetworkProgrammingMetric)
	for _, l := range ComponentLatencies {
		latency(reports.LatencyName(l.Name, l.Labels()), l.Name, l.Pairs()...)
	}
	for _, q := range r.Ledger.Requests() {
		visit(reports.RequestsName(q.Client), q.Count, 0)
	}
	for _, row := range r.Ledger.Costs() {
		visit(reports.CPUName(row.Name), row.Count, row.CPU.Nanoseconds())
	}
	visit(reports.Unavailability, 0, measures.Workloads{}.Missing(health.Of(r.Cluster)).Nanoseconds())
}
