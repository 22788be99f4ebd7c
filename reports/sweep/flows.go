package sweep

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// flow is work that has a throughput: the requests or jobs of a step, the requests to etcd alone, or the starts of pods.
type flow struct {
	label
	// readings has an entry for each value, with one reading for each run that has the work.
	readings [][]*reading
	// throughput is nil unless it was measured at two values. offered is nil for all but requests.
	throughput, offered *baseline.Curve
}

// label identifies a flow, and has the words for it.
type label struct {
	// key is equal at all values. name is part of the names of curves, and title is for readers.
	key, name, title string
	// step is the ID of the flow's step, if it has one.
	step string
	// things are what flows, and unit is that of the throughput.
	things things
	unit   string
}

type things string

const (
	ofRequests things = "requests"
	ofJobs     things = "jobs"
	ofPods     things = "pods"
)

// reading is a flow in one run.
type reading struct {
	label
	run *reports.Report
	// traffic is nil for all but the requests of a step.
	traffic   *reports.Traffic
	lost, all int64
	// lossCurves are the names of the curves that show lost.
	lossCurves []string
	// measured says that the next three figures are known. demand is the offered load, or 0 if the record lacks it.
	// delay is the mean time in seconds that one request took, or that one job waited.
	measured                  bool
	throughput, demand, delay float64
	// shortages are what the record shows to be saturated, causes first.
	shortages []shortage
}

func (r *reading) lostShare() float64 { return float64(r.lost) / float64(max(r.all, 1)) }

// flowsOf returns the flows of all runs, with their curves.
func flowsOf(runs [][]*reports.Report) (all []*flow) {
	for i, ofValue := range runs {
		for _, r := range ofValue {
			for _, one := range slices.Concat(readRequests(r), readStore(r), readJobs(r), readPods(r)) {
				j := slices.IndexFunc(all, func(f *flow) bool { return f.key == one.key })
				if j < 0 {
					j = len(all)
					all = append(all, &flow{label: one.label, readings: make([][]*reading, len(runs))})
				}
				one.run, one.measured = r, one.measured && r.Partial == ""
				all[j].readings[i] = append(all[j].readings[i], one)
			}
		}
	}
	for _, f := range all {
		f.addCurves()
	}
	return all
}

// stepLabel labels the i-th step that sends requests or replays jobs. A step without a name is matched by that position, because
// its ID may depend on the value.
func stepLabel(r *reports.Report, id string, i int, of things, unit string) label {
	l := label{key: "step " + id, name: "step " + id, title: "step “" + id + "”", step: id, things: of, unit: unit}
	if slices.ContainsFunc(r.Timeline, func(s reports.Step) bool { return s.ID == id && s.Unnamed }) {
		l.key, l.title = fmt.Sprint(of, i), r.NameSteps(l.name)
	}
	return l
}

const requestsPerSecond = "req/s"

func readRequests(r *reports.Report) (all []*reading) {
	for i := range r.Traffic {
		t := &r.Traffic[i]
		if wording.IsMeantToBeBlocked(r, t) {
			continue
		}
		one := &reading{
			label: stepLabel(r, t.Step, i, ofRequests, requestsPerSecond), traffic: t,
			lost: t.Lost(), all: t.Decided(), delay: t.Mean,
			lossCurves: []string{"share of lost requests of step " + t.Step}, shortages: requestShortages(r, t),
		}
		if sending := sendingSeconds(r, t); sending > 0 && t.Lasted > 0 {
			one.measured = true
			one.throughput, one.demand = float64(t.Succeeded)/t.Lasted, float64(t.Sent+t.Unsent)/sending
		}
		all = append(all, one)
	}
	return all
}

func sendingSeconds(r *reports.Report, t *reports.Traffic) float64 {
	i := slices.IndexFunc(r.Timeline, func(s reports.Step) bool { return s.ID == t.Step && s.Started != nil })
	if i < 0 || t.Ended == nil {
		return t.Lasted
	}
	return *t.Ended - *r.Timeline[i].Started
}

func readStore(r *reports.Report) []*reading {
	l := r.StoreLoad
	if l == nil {
		return nil
	}
	one := &reading{
		label: label{key: "etcd", name: "etcd", title: "etcd", things: ofRequests, unit: requestsPerSecond},
		lost:  l.Lost(), all: l.Served() + l.Lost(), lossCurves: []string{"share of lost requests to etcd"},
		measured: len(l.Windows) > 0, shortages: controlPlaneShortages(r),
	}
	var seconds float64
	for _, w := range l.Windows {
		seconds += cmp.Or(w.Seconds, 1) // The windows of older reports are equally long.
	}
	for _, w := range l.Windows {
		share := cmp.Or(w.Seconds, 1) / seconds
		one.throughput += float64(w.PerSecond * share)
		one.delay += float64(max(w.WriteP50, w.ReadP50) / 1000 * share)
	}
	return []*reading{one}
}

func readJobs(r *reports.Report) (all []*reading) {
	for i, j := range r.Jobs {
		one := &reading{
			label: stepLabel(r, j.Step, i, ofJobs, "jobs/h"),
			lost:  int64(j.Metrics[neverFit] + j.Metrics[unfinished]), all: int64(j.Metrics[allJobs]),
			lossCurves: []string{leftOutName + " of step " + j.Step, unfinishedName + " of step " + j.Step},
			delay:      j.Metrics[meanWait], shortages: jobShortages(j),
		}
		if hours := j.Metrics[makespan] / 3600; hours > 0 {
			one.measured, one.throughput = true, float64(one.all-one.lost)/hours
		}
		all = append(all, one)
	}
	return all
}

// With fewer pods, the start-up time of one pod decides their throughput. With fewer intervals, the history is too coarse to measure it.
const (
	leastPods      = 50
	leastIntervals = 10
)

// readPods divides the pods that have started by the time during which any pod was pending.
func readPods(r *reports.Report) []*reading {
	one := &reading{label: label{key: "pods", name: "pod starts", title: "pod starts", things: ofPods, unit: "pods/s"}}
	for _, stage := range r.Starts {
		one.demand = max(one.demand, float64(stage.Pods))
	}
	pending := r.History.Line(reports.LinePending)
	if pending == nil || one.demand < leastPods {
		return nil
	}
	intervals := 0
	for i, pods := range pending.High {
		if pods > 0 && r.History.From+float64(i+1)*r.History.Width > 0 {
			intervals++
		}
	}
	if intervals < leastIntervals {
		return nil
	}
	one.measured, one.shortages = true, controlPlaneShortages(r)
	one.throughput = one.demand / (float64(intervals) * r.History.Width)
	return []*reading{one}
}

func (f *flow) addCurves() {
	throughput := f.curve("throughput", catalogue.Higher, func(r *reading) float64 { return r.throughput })
	if len(measuredValues(throughput)) < 2 {
		return
	}
	f.throughput = throughput
	if slices.Concat(f.readings...)[0].traffic != nil {
		f.offered = f.curve("offered load", catalogue.Neither, func(r *reading) float64 { return r.demand })
	}
}

// curve returns a figure of the measured readings at each value.
func (f *flow) curve(what string, better catalogue.Direction, figure func(*reading) float64) *baseline.Curve {
	c := &baseline.Curve{
		Name: what + " of " + f.name, Title: what + " of " + f.title, Unit: f.unit, Better: better, Main: true,
		Family: "throughput of " + f.name, Points: make([]*baseline.Point, len(f.readings)),
	}
	for i, ofValue := range f.readings {
		p := &baseline.Point{}
		for _, r := range ofValue {
			if r.measured {
				p.Samples = append(p.Samples, baseline.Sample{Seed: r.run.Seed, Value: baseline.Amount(figure(r))})
			}
		}
		if len(p.Samples) > 0 {
			sumUp(p)
			c.Points[i] = p
		}
	}
	return c
}

// curves returns those that the flow adds to a sweep.
func (f *flow) curves() []*baseline.Curve {
	return slices.DeleteFunc([]*baseline.Curve{f.throughput, f.offered}, func(c *baseline.Curve) bool { return c == nil })
}

// showsLosses reports whether a curve counts what the flow has lost.
func (f *flow) showsLosses(c *baseline.Curve) bool {
	return slices.ContainsFunc(slices.Concat(f.readings...), func(r *reading) bool { return slices.Contains(r.lossCurves, c.Name) })
}

// measuredValues returns the indexes of the values at which a curve has a point.
func measuredValues(c *baseline.Curve) (values []int) {
	for i, p := range c.Points {
		if p != nil {
			values = append(values, i)
		}
	}
	return values
}
