package baseline

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Better says which values of a metric are better.
type Better string

// Values of Better.
const (
	Lower   Better = "lower"
	Higher  Better = "higher"
	Neither Better = "" // a change is only mentioned
)

// Metric is a number about a run.
type Metric struct {
	Name string
	// Value is in Unit. It is infinite if something never happened.
	Value  float64
	Unit   string
	Better Better
	// Step is the step that the metric is about, if there is one.
	Step string
	// total is the metric's name in reports.StepTotals.
	total string
	// least is the smallest difference that matters.
	least float64
	// grows is true for totals that increase with the length of the run.
	grows bool
	// driver is the work with which another metric may grow.
	driver driver
	// loss is true if the metric counts requests, pods or jobs that were lost.
	loss bool
	// median is true for the p50 of a latency.
	median bool
	// score is true for a metric of a comparison. It is no success rate, even if it lies between 0 and 1.
	score bool
	// part is true for a stage of a pod's start.
	part bool
	// optional is true if the metric may be absent, for example because it only measures failures.
	optional bool
	// exact is true if the seed does not change the value, so that one run is enough to judge it.
	exact bool
	// atLeast is true if Value is only a lower bound.
	atLeast bool
	// unmet is true if Value is the time at which an expectation was given up.
	unmet bool
	// title is shown in place of Name, which may contain a hash.
	title string
	// awaited is the title of an expectation, if Value is the time that it took.
	awaited string
	// declared is true if the metric belongs to a step, measure or expectation of the scenario.
	declared bool
	// main is true for the few metrics that sweeps and trends always draw.
	main bool
	// editions are the values of reports.Definitions with which the metric's meaning has changed.
	editions []int
}

// shownName returns the name for users.
func (m *Metric) shownName() string { return cmp.Or(m.title, m.Name) }

// Differences below these limits do not matter to users, however large they are in percent.
const (
	minShare = .01 // of all requests, or of all CPU time
)

// units
const (
	unitSeconds  = "s"
	unitRequests = "requests"
	unitPercent  = "%"
)

// Metrics returns the metrics of a run. A measure with the name of a built-in metric is listed once.
func Metrics(r *reports.Report) []Metric {
	all := slices.Concat(convergence(r), definedIn(1, unavailability(r), starts(r), latencies(r), requests(r), cpu(r), measures(r)), expectations(r),
		traffic(r), applications(r), autoscaling(r), replayedJobs(r), storeLoad(r), coverage(r), meters(r))
	known := map[string]bool{}
	return slices.DeleteFunc(all, func(m Metric) bool {
		again := known[m.Name]
		known[m.Name] = true
		return again
	})
}

// metricOf returns what the catalogue says about a figure.
func metricOf(f catalogue.Figure) Metric {
	row := catalogue.Get(f.Metric)
	return Metric{
		Name: f.String(), title: f.Title(), Unit: row.ShortUnit(), Better: Better(row.Better), least: row.Least,
		editions: editionsOf(f.String()),
	}
}

// bootStep is the ID of the step in which the cluster starts.
const bootStep = "boot"

func convergence(r *reports.Report) (all []Metric) {
	titles, disturbing := titlesOf(r), disturbingSteps(r)
	for i := range r.Timeline {
		s := &r.Timeline[i]
		m := metricOf(catalogue.Figure{Metric: catalogue.Convergence, Step: s.ID})
		m.Value, m.Step, m.declared = math.Inf(1), s.ID, true
		switch seconds := cmp.Or(s.Convergence, s.ConvergenceAtLeast); {
		case seconds != nil:
			m.Value, m.atLeast = *seconds, s.Convergence == nil
		case r.Definitions < 2:
			if seconds, found := untilNextStep(s, disturbing); found {
				m.Value, m.atLeast = seconds, true
			}
		case s.Ended != nil && !s.Waits && !slices.Contains(disturbing, s): // Requests have a convergence only if they cause a change.
			m.Value = 0
		}
		m.title = catalogue.Figure{Metric: catalogue.Convergence, Step: titles.of(s.ID)}.Title()
		isBoot := i == 0 && s.ID == bootStep //wording:allow A stored report has only this ID for its first row.
		m.main = slices.Contains(disturbing, s) && !isBoot
		all = append(all, m)
		if seconds := cmp.Or(s.Repair, s.RepairAtLeast); seconds != nil {
			m = metricOf(catalogue.Figure{Metric: catalogue.RepairConvergence, Step: s.ID})
			m.Value, m.atLeast, m.Step, m.declared, m.main = *seconds, s.Repair == nil, s.ID, true, true
			m.title = catalogue.Figure{Metric: catalogue.RepairConvergence, Step: titles.of(s.ID)}.Title()
			all = append(all, m)
		}
	}
	return all
}

// disturbingSteps returns the steps that change the cluster, in the order in which they began.
func disturbingSteps(r *reports.Report) (all []*reports.Step) {
	if r.StepTotals == nil {
		return nil
	}
	byID := map[string]*reports.Step{}
	for i := range r.Timeline {
		byID[r.Timeline[i].ID] = &r.Timeline[i]
	}
	for _, id := range r.StepTotals.Steps {
		if s := byID[id]; s != nil && s.Started != nil {
			all = append(all, s)
		}
	}
	return all
}

// untilNextStep returns how long the cluster had to converge after a step before another one disturbed it. Reports before
// edition 2 have no convergence for such a step.
func untilNextStep(s *reports.Step, disturbing []*reports.Step) (seconds float64, found bool) {
	i := slices.Index(disturbing, s)
	if i < 0 || s.Ended == nil {
		return 0, false
	}
	for _, next := range disturbing[i+1:] {
		if from := *s.Ended; *next.Started >= from {
			if s.FaultEnded != nil && *s.FaultEnded <= *next.Started {
				from = max(from, *s.FaultEnded)
			}
			return *next.Started - from, true
		}
	}
	return 0, false
}

func unavailability(r *reports.Report) []Metric {
	t := r.StepTotals.Total(reports.Unavailability)
	if t == nil {
		return nil
	}
	_, nanos := t.Sum()
	return []Metric{{
		Name: t.Name, title: "unavailability of replicas", Value: float64(nanos) / 1e9, Unit: unitSeconds, Better: Lower,
		total: t.Name, least: catalogue.LeastConvergence, main: true, driver: withPods, atLeast: t.AtLeast,
	}}
}

func starts(r *reports.Report) (all []Metric) {
	for i, s := range r.Starts {
		if i == 0 && s.Name == "scheduling" {
			continue // In older reports this stage includes the queue.
		}
		if s.Name == "queue" {
			continue // It is nearly all of the scheduling latency.
		}
		name := reports.StageName(s.Name)
		all = append(all, Metric{
			Name: name + " mean", title: "mean time of starting pods in the " + s.Name + " stage",
			Value: s.Mean / 1000, Unit: unitSeconds, Better: Lower, total: name, least: catalogue.LeastLatency,
			part: true, driver: withPods,
		})
	}
	return definedIn(2, all)
}

var isPart = regexp.MustCompile(`^(create_to|schedule_to|scheduler)_`)

// redundantLatencies say nothing that schedule_to_watch does not.
var redundantLatencies = []string{"schedule_to_run", "run_to_watch"}

// mainLatencies are those that sweeps and trends always draw.
var mainLatencies = []string{
	catalogue.PodStartup, catalogue.CreateToSchedule, "apiserver_request_sli_duration_seconds",
	"store_client_write_seconds", "store_client_read_seconds",
}

// isFailure matches the latencies of what has failed.
var isFailure = regexp.MustCompile(`result=(unschedulable|error)`)

func latencies(r *reports.Report) (all []Metric) {
	for i := range r.Latencies {
		l := &r.Latencies[i]
		if slices.Contains(redundantLatencies, l.Name) {
			continue
		}
		name := reports.LatencyName(l.Name, l.Labels)
		m := Metric{Unit: unitSeconds, Better: Lower, total: name, least: catalogue.LeastLatency,
			part: isPart.MatchString(name), optional: isFailure.MatchString(name)}
		if name != catalogue.PodStartup {
			m.driver = withPods // Pods that are created at once wait for each other, and so do their requests.
		}
		title := catalogue.TitleOf(name)
		m.main, m.editions = slices.Contains(mainLatencies, name), editionsOf(l.Name)
		m.Name, m.title, m.Value, m.median = name+" p50", title+" p50", l.P50/1000, true
		m.atLeast = l.IsLowerBound(50)
		all = append(all, m)
		m.Name, m.title, m.Value, m.median = name+" p99", title+" p99", l.P99/1000, false
		m.atLeast = l.IsLowerBound(99)
		all = append(all, m)
	}
	return all
}

func requests(r *reports.Report) []Metric {
	s := sums{unit: unitRequests}
	for i := range r.Requests {
		s.add(reports.RequestsName(r.Requests[i].Client), float64(r.Requests[i].Count))
	}
	return s.metrics()
}

func cpu(r *reports.Report) []Metric {
	s := sums{unit: unitSeconds}
	for i := range r.Costs {
		s.add(reports.CPUName(r.Costs[i].Operation), r.Costs[i].CPUSeconds)
	}
	return withWholePrograms(s.metrics())
}

// sums adds up cumulative metrics by name.
type sums struct {
	unit  string
	all   []Metric
	whole float64
}

func (s *sums) add(name string, value float64) {
	i := slices.IndexFunc(s.all, func(m Metric) bool { return m.Name == name })
	if i < 0 {
		i = len(s.all)
		s.all = append(s.all, Metric{Name: name, Unit: s.unit, Better: Lower, total: name, grows: true})
	}
	if name == ownRequests {
		s.all[i].Better = Neither
	}
	s.all[i].Value += value
	s.whole += value
}

func (s *sums) metrics() []Metric {
	for i := range s.all {
		s.all[i].least = s.whole * minShare
	}
	return s.all
}

// isTime matches the measures that stored results have in seconds. The catalogue lacks those of benchmarks.
var isTime = regexp.MustCompile(`(_seconds|-latency)\b|^(create_to|schedule_to|run_to)_|^pod_startup\b`)

// isPercentile matches the end of their names.
var isPercentile = regexp.MustCompile(` p[\d.]+$`)

// measures returns the scenario's measures. The kind of bound determines which direction is better, and otherwise the catalogue.
func measures(r *reports.Report) (all []Metric) {
	for i := range r.Measures {
		measure := &r.Measures[i]
		if measure.Value == nil {
			continue
		}
		var m Metric
		if f, listed := catalogue.ParseFigure(measure.Metric); listed {
			m = metricOf(f)
		} else if title := measure.Title(); title != measure.Metric {
			m.title = strings.TrimPrefix(title, "the ")
		}
		m.Name, m.Value, m.total, m.declared = measure.Metric, *measure.Value, isPercentile.ReplaceAllString(measure.Metric, ""), true
		m.editions, m.atLeast = editionsOf(m.Name), measure.AtLeast
		if isTime.MatchString(m.Name) {
			m.Unit, m.least = unitSeconds, max(m.least, catalogue.LeastLatency)
		}
		switch {
		case strings.HasPrefix(measure.Bound, "from "):
			m.Better = Neither
		case strings.HasPrefix(measure.Bound, "at most"), measure.Bound == reports.LowerIsBetter:
			m.Better = Lower
		case strings.HasPrefix(measure.Bound, "at least"), measure.Bound == reports.HigherIsBetter:
			m.Better = Higher
		}
		all = append(all, m)
	}
	return all
}

// ExpectationName is the name of the metric that says when an expectation was met.
func ExpectationName(id string) string { return "time of: " + id }

// timeUntil begins the name of the metric that says how long an expectation took to be met.
const timeUntil = "time until: "

// expectations returns two metrics for each eventually: when it was met, and how long that took. Only the second can
// regress, because the first also grows when an earlier step is late.
func expectations(r *reports.Report) (all []Metric) {
	for i := range r.Expectations {
		e := &r.Expectations[i]
		if e.Kind != "eventually" || e.At == nil {
			continue
		}
		m := Metric{Value: *e.At, Unit: unitSeconds, declared: true, unmet: e.Verdict != reports.Held}
		m.Name, m.title = ExpectationName(e.ID), "moment of “"+e.Title()+"”"
		all = append(all, m)
		if began, known := firstEvaluated(r, e.ID); known {
			m.Name, m.title, m.Value = timeUntil+e.ID, "time until “"+e.Title()+"”", *e.At-began
			m.awaited = e.Title()
			m.Better, m.Step, m.least = Lower, stepEndedBy(r, began), catalogue.LeastConvergence
			all = append(all, m)
		}
	}
	return all
}

// firstEvaluated returns when an expectation was first evaluated. Older reports lack that.
func firstEvaluated(r *reports.Report, id string) (seconds float64, known bool) {
	i := slices.IndexFunc(r.Trials, func(t reports.Trial) bool { return t.ID == id && len(t.Spans) > 0 })
	if i < 0 {
		return 0, false
	}
	return r.Trials[i].Spans[0].From, true
}

// stepEndedBy returns the step that had ended most recently at a time, or "".
func stepEndedBy(r *reports.Report, seconds float64) (id string) {
	latest := math.Inf(-1)
	for i := range r.Timeline {
		if s := &r.Timeline[i]; s.Ended != nil && *s.Ended <= seconds && *s.Ended > latest {
			id, latest = s.ID, *s.Ended
		}
	}
	return id
}
