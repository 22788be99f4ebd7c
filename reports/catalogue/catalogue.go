package catalogue

import (
	"fmt"
	"slices"
	"strings"
)

// Direction says which values of a metric are better.
type Direction string

// Values of Direction.
const (
	Lower   Direction = "lower"
	Higher  Direction = "higher"
	Neither Direction = "" // The metric only describes a run.
)

// Source says what measures a metric, and so where it can be used.
type Source int

// Values of Source.
const (
	// Series exist throughout a run, so that expressions can read them too.
	Series Source = iota
	// Run has the metrics that every run can tell at its end.
	Run
	// Placement has those about pods on nodes, which a run follows only on request.
	Placement
	// Jobs has those about Jobs and tables of jobs, which a run follows only on request.
	Jobs
	// History has those that only the replay of a history can tell.
	History
	// Objective has the service level objectives, which have bounds of their own.
	Objective
	// Comparison has those that only comparisons measure.
	Comparison
	// Report has those that package figures computes from a report, and describes itself. The table here has no rows for them.
	Report
)

// Kind says how the values of a metric arise.
type Kind int

// Values of Kind.
const (
	Value        Kind = iota // a single number
	Counter                  // a number of events; its series appear with the first one
	Distribution             // many samples, of which a percentile is taken
)

// Seconds is the unit of times.
const Seconds = "s"

// ReplicaSeconds is the unit of times that are added up over replicas.
const ReplicaSeconds = "replica-seconds"

// Metric describes a measured quantity.
type Metric struct {
	Name string
	// Title is the name for people. What defines the metric, if the title does not.
	Title, What string
	// Unit is that of the values, and empty for a count. Difference is that of differences, such as "points" or "pods".
	Unit, Difference string
	Better           Direction
	// Digits is the number of decimals that mean something.
	Digits int
	// Least is the smallest difference that matters, however large it is in percent.
	Least float64
	// Labels are the names of the labels that its series have.
	Labels []string
	Source Source
	Kind   Kind
}

// Differences below these limits do not matter to users.
const (
	LeastLatency     = .001 // seconds; most requests take longer
	LeastConvergence = .5   // seconds; below the interval of most probes
	leastPending     = .01  // seconds; about one binding through the API
)

var table = slices.Concat(
	from(Run, ofRuns), from(Series, ofFauxkube), from(Placement, ofPlacement), from(Jobs, ofJobs), from(Objective, objectives),
	from(History, ofHistories), from(Comparison, ofComparisons), from(Series, ofComponents),
)

// All returns the table.
func All() []Metric { return slices.Clone(table) }

// Find looks a metric up by its name.
func Find(name string) (m Metric, found bool) {
	i := slices.IndexFunc(table, func(m Metric) bool { return m.Name == name })
	if i < 0 {
		return Metric{}, false
	}
	return table[i], true
}

// Get is Find for a name in the program's text. It panics if there is no such metric.
func Get(name string) Metric {
	m, found := Find(name)
	if !found {
		panic(fmt.Sprintf("catalogue: no metric is called %q", name))
	}
	return m
}

// Description returns the title and the definition.
func (m Metric) Description() string {
	text := m.Title
	if m.What != "" {
		text += ": " + m.What
	}
	if m.Kind == Distribution {
		text += " (percentile)"
	}
	return text
}

// ShortUnit returns the unit without what it is a share of.
func (m Metric) ShortUnit() string {
	unit, _, _ := strings.Cut(m.Unit, " of ")
	return unit
}

func from(s Source, rows []Metric) []Metric {
	for i := range rows {
		rows[i].Source = s
	}
	return rows
}

// amount is a metric with a unit. Like the following, it is better if it is lower.
func amount(name, title, unit string, digits int) Metric {
	return Metric{Name: name, Title: title, Unit: unit, Difference: unit, Better: Lower, Digits: digits}
}

// share is a percentage, whose differences are points.
func share(name, title, unit string, digits int) Metric {
	m := amount(name, title, unit, digits)
	m.Difference = "points"
	return m
}

func count(name, title, things string) Metric {
	return Metric{Name: name, Title: title, Difference: things, Better: Lower}
}

func counter(name, title string) Metric {
	return Metric{Name: name, Title: title, Better: Lower, Kind: Counter}
}

func histogram(name, title string) Metric {
	return Metric{Name: name, Title: title, Better: Lower, Kind: Distribution}
}

func latency(name, title string) Metric {
	m := amount(name, title, Seconds, 4).matters(LeastLatency)
	m.Kind = Distribution
	return m
}

func (m Metric) means(what string) Metric {
	m.What = what
	return m
}

func (m Metric) by(labels string) Metric {
	m.Labels = strings.Fields(labels)
	return m
}

func (m Metric) better(d Direction) Metric {
	m.Better = d
	return m
}

func (m Metric) matters(least float64) Metric {
	m.Least = least
	return m
}
