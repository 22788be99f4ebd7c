package figures

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Commands is a set of the places that show a figure.
type Commands int

// Values of Commands.
const (
	Baselines   Commands = 1 << iota // run, test and report, when they compare runs with earlier runs
	Curves                           // sweeps and trends
	Schedulers                       // compare and tune on scenarios
	Autoscalers                      // compare autoscalers
	Measures                         // spec.measure of a scenario; the catalogue must list the figure

	OfRuns      = Baselines | Curves
	Comparisons = Schedulers | Autoscalers
	Everywhere  = OfRuns | Comparisons
)

// Units that are treated specially. A count has no unit.
const (
	Seconds  = catalogue.Seconds
	Requests = "requests"
	Percent  = "%"
)

// Driver is the part of a run's work with which a figure may grow without being worse.
type Driver int

// Values of Driver.
const (
	WithNothing Driver = iota
	WithPods
	WithNodes
	WithEither
	WithBoth
)

// Description says what the values of a figure mean.
type Description struct {
	// Name is the key in stored JSON and on the command line. Title is shown in its place, if there is one.
	Name, Title string
	Unit        string
	Better      catalogue.Direction
	// Least is the smallest difference that matters, however large it is in percent.
	Least float64
	In    Commands

	// The remaining fields matter only to baselines, sweeps and trends.

	// Main is true for the few figures that are drawn even if they do not change.
	Main bool
	// Optional is true if the figure may be absent, for example because it only measures failures.
	Optional bool
	// Declared is true if the figure belongs to a step, measure or expectation, so that an edit of the scenario may remove it.
	Declared bool
	// OfControlPlane is true for a latency that includes requests to the API, each of which may wait for others.
	OfControlPlane bool
	// IsMeasure is true for a measure of the scenario. It gives its value to an earlier figure of the same name.
	IsMeasure bool
	// Loss is true if the figure counts requests, pods or jobs that were lost.
	Loss bool
	// Grows is true for totals that increase with the length of the run. Other figures may grow with their Driver.
	Grows  bool
	Driver Driver
	// Total is the figure's name in reports.StepTotals. The percentiles of one latency share it.
	Total string
	// Median is true for the p50 of a latency, and Part for a stage of a pod's start.
	Median, Part bool
	// Editions are the values of reports.Definitions with which the figure's meaning has changed.
	Editions []int
}

// ShownName returns the name for users.
func (d *Description) ShownName() string { return cmp.Or(d.Title, d.Name) }

// Redefined reports whether the figure means something else in each of two values of reports.Definitions.
func (d *Description) Redefined(a, b int) bool {
	return slices.ContainsFunc(d.Editions, func(edition int) bool { return (a < edition) != (b < edition) })
}

// Figure is a row of the table.
type Figure struct {
	Description
	// Help defines the figure, if the title does not.
	Help string
	// Digits is the number of decimals that comparisons show.
	Digits int
	// NameInRuns is set if baselines, sweeps and trends store the figure under another name than comparisons do.
	NameInRuns string
	// Read returns the figure's values in a run. m has the row's description. A row that stands for a family of figures, such as one for
	// each step, gives each reading a name of its own.
	Read func(r *reports.Report, m Reading) []Reading
}

// Reading is the value of a figure in one run.
type Reading struct {
	Description
	// Value is in Unit. It is infinite if something never happened, which comparisons cannot store.
	Value float64
	// AtLeast is true if Value is only a lower bound.
	AtLeast bool
	// At is set if a comparison has the figure at several points, such as percentiles.
	At *float64
	// Step is the step that a change of the value is attributed to, if there is one.
	Step string
	// NamedAfter is set if ShownName ends with the ID of a step. Outputs show the step's title in its place.
	NamedAfter string
	// Awaited is the title of an expectation, if Value is the time that it took. Unmet is true if the expectation was given up then.
	Awaited string
	Unmet   bool
}

func (m Reading) named(name string, value float64) Reading {
	m.Name, m.Value = name, value
	return m
}

// single makes Figure.Read for a figure with one value. measured is false if the run has none.
func single(read func(r *reports.Report) (value float64, measured bool)) func(*reports.Report, Reading) []Reading {
	return func(r *reports.Report, m Reading) []Reading {
		if value, measured := read(r); measured {
			return []Reading{m.named(m.Name, value)}
		}
		return nil
	}
}

// Read returns the values of a run that some commands show, in the order of the table.
func Read(r *reports.Report, in Commands) (all []Reading) {
	index := map[string]int{}
	for i := range Table {
		f := &Table[i]
		if f.In&in == 0 {
			continue
		}
		described := Reading{Description: f.Description}
		if in&OfRuns != 0 {
			described.Name = cmp.Or(f.NameInRuns, f.Name)
		}
		for _, m := range f.Read(r, described) {
			switch earlier, known := index[m.Name]; {
			case m.In&in == 0:
			case m.At != nil || !known:
				all, index[m.Name] = append(all, m), len(all)
			case m.IsMeasure: // Its value can differ, as for a chart whose hooks are steps of their own.
				all[earlier].Value, all[earlier].AtLeast, all[earlier].IsMeasure = m.Value, m.AtLeast, true
			}
		}
	}
	return all
}

// Metrics describes the figures that some comparisons show. If the catalogue lists a figure, its row is the description.
func Metrics(in Commands) (all []catalogue.Metric) {
	for i := range Table {
		if f := &Table[i]; f.In&in != 0 {
			all = append(all, f.metric())
		}
	}
	return all
}

func (f *Figure) metric() catalogue.Metric {
	if m, listed := catalogue.Find(f.Name); listed {
		return m
	}
	m := catalogue.Metric{
		Name: f.Name, Title: f.ShownName(), What: f.Help, Unit: f.Unit, Difference: f.Unit, Better: f.Better, Digits: f.Digits,
		Least: f.Least, Source: catalogue.Report,
	}
	if f.Unit == Percent {
		m.Difference = "points"
	}
	return m
}
