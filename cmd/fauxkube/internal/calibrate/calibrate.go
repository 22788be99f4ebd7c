package calibrate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/gonum/floats"

	"github.com/fauxkube/fauxkube/cluster"
	simulated "github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/host"
)

const (
	// mostMisfit is the largest error of a fit that is used. A busy machine alone causes about 20 %.
	mostMisfit = .35
	// mostFactor bounds the factors, and their inverses. Beyond it, the time went into something that the table lacks.
	mostFactor = 20
)

// Options are what scrapes cannot say.
type Options struct {
	// Name is the name of the table.
	Name string
	// Nodes is the number of the cluster's nodes; 0 takes it from the scrapes.
	Nodes int
}

// Result is a cost table with the account of where each row is from.
type Result struct {
	Table  format.CostTable
	Fitted []Fit
	// Left says which rows keep their built-in costs, and why.
	Left []string
	// Notes are what else a user of the table must know.
	Notes []string
}

// Fit says what was measured and how well the fitted rows explain it. Details has a sentence for each group of rows.
type Fit struct {
	Summary string
	Details []string
	// figures is the row of a component in the sheet's table.
	figures []string
}

// fitter has what the fits of all components share.
type fitter struct {
	*Result
	costs     map[string]host.Cost
	nodes     float64
	intervals map[*component][]interval
}

// Calibrate fits what the scrapes allow. It fails if they contradict each other, or if nothing can be fitted.
func Calibrate(scrapes []*Scrape, o Options) (*Result, error) {
	f := &fitter{
		Result: &Result{Table: format.CostTable{Name: o.Name, Base: cluster.CostFingerprint(nil), Rows: map[string]format.CostOverride{}}},
		costs:  cluster.DefaultCosts(), nodes: float64(o.Nodes), intervals: map[*component][]interval{},
	}
	own := map[*component][]*Scrape{}
	for _, s := range scrapes {
		for _, c := range s.components {
			own[c] = append(own[c], s)
		}
		if o.Nodes == 0 {
			f.nodes = max(f.nodes, s.nodes())
		}
	}
	for _, c := range components {
		var err error
		if f.intervals[c], err = intervalsOf(c, own[c]); err != nil {
			return nil, err
		}
	}
	for _, c := range components {
		why := errors.New("there are no scrapes of " + c.name)
		if slices.Contains(c.measured, cpuSeconds) && slices.ContainsFunc(own[c], func(s *Scrape) bool { return s.sharesProcess(scrapes) }) {
			why = fmt.Errorf("%s shares its process with other components, as in k3s, so no metric has its own CPU time", c.name)
		} else if len(own[c]) > 0 {
			why = f.fit(c)
		}
		if why != nil {
			f.leave(f.rowsOf(c), "%v", why)
		}
	}
	if len(f.intervals[etcd]) > 0 {
		f.fitFsync(f.intervals[etcd])
	} else {
		f.leave(fsyncRow, "it needs two scrapes of etcd")
	}
	if len(f.Fitted) == 0 {
		return nil, errors.New("nothing can be fitted:\n  " + strings.Join(f.Left, "\n  "))
	}
	f.leave(f.rowsOf(nil), "the control plane's metrics do not measure them")
	return f.Result, nil
}

func (r *Result) leave(rows, why string, args ...any) {
	r.Left = append(r.Left, rows+": "+fmt.Sprintf(why, args...))
}

// fit adds the rows of a component, or says why it cannot.
func (f *fitter) fit(c *component) error {
	intervals, err := f.usable(c)
	if err != nil {
		return err
	}
	var predicted [][]float64
	var measured []float64
	totals := make([]float64, len(c.groups))
	for _, i := range intervals {
		row, w := make([]float64, len(c.groups)), work{interval: i, costs: f.costs, nodes: f.nodes, changes: f.changes}
		for g := range c.groups {
			if c.groups[g].lacking(intervals) == "" {
				row[g] = max(c.groups[g].predict(w), 0)
			}
		}
		predicted, measured = append(predicted, row), append(measured, c.measure(i))
		floats.Add(totals, row)
	}
	busy, idle := floats.Sum(totals), slices.IndexFunc(c.groups, func(g group) bool { return g.idle })
	if idle >= 0 {
		busy -= totals[idle]
	}
	if busy < c.leastWork {
		return fmt.Errorf("too little load: %s has done %.2f s of work by the built-in table, and %g s are needed", c.name, busy, c.leastWork)
	}
	s := solve(predicted, measured, idle)
	switch low, high := slices.Min(s.factors), slices.Max(s.factors); {
	case idle >= 0 && !s.own[idle] && totals[idle] > busy:
		return fmt.Errorf("too little load: the work of %s (%.1f s by the built-in table) cannot be told from its background work (%.1f s); "+
			"scrape before and after a burst", c.name, busy, totals[idle])
	case !(low >= 1.0/mostFactor && high <= mostFactor):
		return fmt.Errorf("%s took %.3g s where the built-in table has %.3g s: that needs a factor beyond %d, so it did other work than its counters show",
			c.name, floats.Sum(measured), floats.Sum(totals), mostFactor)
	case s.misfit > mostMisfit:
		return fmt.Errorf("the counters of %s do not explain its time: the best fit has an error of %.0f %%, and at most %.0f %% are accepted",
			c.name, 100*s.misfit, 100*mostMisfit)
	}
	f.scale(c, s.factors)
	f.explain(c, intervals, s, floats.Sum(measured), totals)
	return nil
}

// usable returns the intervals to which a component can be fitted.
func (f *fitter) usable(c *component) ([]interval, error) {
	intervals := f.intervals[c]
	if len(intervals) == 0 {
		return nil, fmt.Errorf("it needs two scrapes of one %s that are at least %v apart; %s", c.name, shortestInterval, aboutTimes)
	}
	if name := lacking(intervals, slices.Concat(c.measured, c.groups[0].needs)); name != "" {
		return nil, fmt.Errorf("the scrapes of %s lack %s", c.name, name)
	}
	if c != controllerManager {
		return intervals, nil
	}
	intervals = slices.DeleteFunc(slices.Clone(intervals), func(i interval) bool { return f.changes(i) < 0 })
	if len(intervals) == 0 {
		return nil, fmt.Errorf("%s does not count what it watches: it needs %s from scrapes of an API server at the same times", c.name, changesReceived)
	}
	return intervals, nil
}

// lacking returns a metric that no scrape has, or "". A counter with labels is missing until it has counted something.
func lacking(intervals []interval, names []string) string {
	for _, name := range names {
		// The metrics of a process exist from its start, so every scrape must have them.
		if always := name == cpuSeconds || name == goCores; always && slices.ContainsFunc(intervals, func(i interval) bool { return !i.from.has(name) || !i.to.has(name) }) ||
			!slices.ContainsFunc(intervals, func(i interval) bool { return i.to.has(name) }) {
			return name
		}
	}
	return ""
}

// changes is work.changes. It returns -1 if the scrapes of API servers cover less than nine tenths of the interval.
func (f *fitter) changes(during interval) float64 {
	var count, seconds float64 // Every API server receives all changes, so this is the mean of their rates.
	for _, i := range f.intervals[apiServer] {
		overlap := time.Duration(min(i.to.at.UnixNano(), during.to.at.UnixNano()) - max(i.from.at.UnixNano(), during.from.at.UnixNano())).Seconds()
		if overlap > 0 && i.to.has(changesReceived) {
			count, seconds = count+i.increase(metric(changesReceived).without("resource", "events", "events.events.k8s.io"))*overlap/i.seconds(), seconds+overlap
		}
	}
	if seconds < .9*during.seconds() {
		return -1
	}
	return count / seconds * during.seconds()
}

// scale adds a component's rows to the table.
func (f *fitter) scale(c *component, factors []float64) {
	for name, cost := range f.costs {
		if fixed, perUnit := c.groupOf(name, false), c.groupOf(name, true); fixed >= 0 && cost.Dist == nil {
			f.Table.Rows[name] = format.CostOverride{Fixed: rounded(cost.Fixed.Seconds() * factors[fixed]), PerUnit: rounded(cost.PerUnit.Seconds() * factors[perUnit])}
		}
	}
}

// rowsOf names the rows of a component by their prefixes, or with nil those of no component.
func (f *fitter) rowsOf(c *component) string {
	var names []string
	for _, row := range slices.Sorted(maps.Keys(f.costs)) {
		owner := slices.IndexFunc(components, func(other *component) bool { return other.groupOf(row, false) >= 0 })
		if row == fsyncRow || owner != slices.Index(components, c) {
			continue
		}
		prefix, _, _ := strings.Cut(row, ".")
		if row = prefix + ".*"; c == etcd {
			row += " other than " + fsyncRow
		}
		if !slices.Contains(names, row) {
			names = append(names, row)
		}
	}
	return strings.Join(names, ", ")
}

// explain adds the account of a component's fit.
func (f *fitter) explain(c *component, intervals []interval, s solution, measured float64, predicted []float64) {
	own := len(slices.DeleteFunc(slices.Clone(s.own), func(is bool) bool { return !is }))
	quality := fmt.Sprintf("the fit is off by %.0f %% in an interval", 100*s.misfit)
	misfit := units.Percent(s.misfit)
	if len(intervals) <= own {
		quality, misfit = "too few intervals to tell how good the fit is", "unknown: too few intervals"
	}
	fit := Fit{Summary: fmt.Sprintf("%s: %.3g s by %s in %s, where the built-in table has %.3g s; %s",
		c.name, measured, strings.Join(c.measured, " and "), units.Count(len(intervals), "interval"), floats.Sum(predicted), quality)}
	fit.figures = []string{c.name, units.Seconds(measured), units.Seconds(floats.Sum(predicted)), fmt.Sprint(len(intervals)), misfit}
	for i, g := range c.groups {
		from := "from " + strings.Join(slices.DeleteFunc(slices.Concat(g.needs, g.uses), func(name string) bool { return lacking(intervals, []string{name}) != "" }), ", ")
		switch missing := g.lacking(intervals); {
		case missing != "":
			from = fmt.Sprintf("the first factor, because the scrapes lack %s", missing)
		case !s.own[i]:
			from = "the first factor; not told apart"
		case g.idle:
			from = "from the lengths of the intervals"
		}
		fit.Details = append(fit.Details, fmt.Sprintf("× %.2f  %s (%s): %s", s.factors[i], g.name, c.describe(i), from))
	}
	f.Fitted = append(f.Fitted, fit)
	if c == scheduler {
		f.noteCores(intervals, s.factors[0]*predicted[0])
	} else if f.nodes == 0 && !slices.Contains(f.Notes, noNodes) {
		f.Notes = append(f.Notes, noNodes)
	}
}

// noteCores says on what the scheduler's rows depend. elapsed is the time that they explain by filtering and scoring.
func (f *fitter) noteCores(intervals []interval, elapsed float64) {
	cores, used := intervals[0].to.sum(metric(goCores)), 0.0
	f.Notes = append(f.Notes, fmt.Sprintf("kube-scheduler had %.0f cores, and its rows hold for controlPlane.cpu: %.0f. If those cores were busy, "+
		"simulated decisions are too slow: the measured times include waiting, and the simulation waits again", cores, cores))
	for _, i := range intervals {
		used += cpuTime(i)
	}
	if charged := elapsed / simulated.Elapsed("scheduler.filter", time.Second, int(min(cores, schedulerWorkers))).Seconds(); used > 0 && charged > used {
		f.Notes = append(f.Notes, fmt.Sprintf("the table charges kube-scheduler %.3g s of CPU time for decisions, and it used only %.3g s in all: "+
			"it waited for a busy machine or did not use all cores, so simulated hosts will be busier than the real one", charged, used))
	}
}

const noNodes = "the scrapes do not have the number of nodes, so background work was fitted as that of a cluster without any; --nodes gives it"

// describe names the rows of a group.
func (c *component) describe(index int) string {
	g := &c.groups[index]
	part, prefixes := "", g.fixed
	switch {
	case index == 0:
		part, prefixes = "the rest of ", slices.DeleteFunc(slices.Clone(c.prefixes), func(p string) bool { return c.groupOf(p, true) != 0 })
	case g.perUnit == nil:
		part = "fixed costs of "
	case g.fixed == nil:
		part, prefixes = "costs per unit of ", g.perUnit
	}
	var names []string
	for _, name := range prefixes {
		if strings.HasSuffix(name, ".") {
			name += "*"
		}
		names = append(names, name)
	}
	return part + strings.Join(names, ", ")
}
