package figures

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Differences below these limits do not matter to users, however large they are in percent.
const (
	leastShare = .01 // of all requests, or of all CPU time
	// LeastErrors is the smallest difference of a success rate that counts: one more error in a thousand.
	LeastErrors = .001
)

// ofEdition2 matches the IDs of the catalogue whose definition has changed in edition 2, with any labels or percentile.
var ofEdition2 = regexp.MustCompile(`^((repair_)?convergence_seconds|SchedulingThroughput|` +
	`create_to_schedule|schedule_to_(run|watch)|run_to_watch|pod_startup|` +
	`pod-startup-latency|api-call-latency|pending_seconds_|(worst_queue_)?waiting_seconds|makespan_seconds)`)

// EditionsOf returns the editions after the first in which the definition of a metric of the catalogue has changed.
func EditionsOf(id string) []int {
	f, _ := catalogue.ParseFigure(id)
	switch isOfEdition2 := ofEdition2.MatchString(id); {
	case f.IsConvergence(), isOfEdition2 && f.From != "":
		return []int{2, 3}
	case isOfEdition2:
		return []int{2}
	}
	return nil
}

// as returns the reading with what the catalogue says about a figure.
func (m Reading) as(f catalogue.Figure) Reading {
	row := catalogue.Get(f.Metric)
	m.Name, m.Title, m.Unit, m.Better, m.Least = f.String(), f.Title(), row.ShortUnit(), row.Better, row.Least
	m.OfControlPlane = row.Kind == catalogue.Distribution && row.Least == catalogue.LeastLatency
	return m
}

// bootStep is the ID of the step in which the cluster starts.
const bootStep = "boot"

func convergence(r *reports.Report, described Reading) (all []Reading) {
	disturbing := disturbingSteps(r)
	described.Editions = EditionsOf(catalogue.Convergence)
	for i := range r.Timeline {
		s := &r.Timeline[i]
		described.Step, described.NamedAfter = s.ID, s.ID
		m := described.as(catalogue.Figure{Metric: catalogue.Convergence, Step: s.ID})
		m.Value = math.Inf(1)
		switch seconds := cmp.Or(s.Convergence, s.ConvergenceAtLeast); {
		case seconds != nil:
			m.Value, m.AtLeast = *seconds, s.Convergence == nil
		case r.Definitions < 2:
			if seconds, found := untilNextStep(s, disturbing); found {
				m.Value, m.AtLeast = seconds, true
			}
		case s.Ended != nil && !s.Waits && !slices.Contains(disturbing, s): // Requests have a convergence only if they cause a change.
			m.Value = 0
		}
		isBoot := i == 0 && s.ID == bootStep //wording:allow A stored report has only this ID for its first row.
		m.Main = slices.Contains(disturbing, s) && !isBoot
		all = append(all, m)
		if seconds := cmp.Or(s.Repair, s.RepairAtLeast); seconds != nil {
			m = described.as(catalogue.Figure{Metric: catalogue.RepairConvergence, Step: s.ID})
			m.Value, m.AtLeast, m.Main = *seconds, s.Repair == nil, true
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

func unavailability(r *reports.Report, m Reading) []Reading {
	t := r.StepTotals.Total(reports.Unavailability)
	if t == nil {
		return nil
	}
	_, nanos := t.Sum()
	m.Value, m.AtLeast = float64(nanos)/1e9, t.AtLeast
	return []Reading{m}
}

func starts(r *reports.Report, m Reading) (all []Reading) {
	for i, s := range r.Starts {
		if i == 0 && s.Name == "scheduling" {
			continue // In older reports this stage includes the queue.
		}
		if s.Name == "queue" {
			continue // It is nearly all of the scheduling latency.
		}
		m.Total, m.Title = reports.StageName(s.Name), "mean time of starting pods in the "+s.Name+" stage"
		all = append(all, m.named(m.Total+" mean", s.Mean/1000))
	}
	return all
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

func latencies(r *reports.Report, described Reading) (all []Reading) {
	for i := range r.Latencies {
		l := &r.Latencies[i]
		if slices.Contains(redundantLatencies, l.Name) {
			continue
		}
		name, m := reports.LatencyName(l.Name, l.Labels), described
		m.Total, m.Part, m.Optional = name, isPart.MatchString(name), isFailure.MatchString(name)
		if name != catalogue.PodStartup {
			m.Driver = WithPods // Pods that are created at once wait for each other, and so do their requests.
		}
		title := catalogue.TitleOf(name)
		m.Main, m.Editions = slices.Contains(mainLatencies, name), slices.Concat(m.Editions, EditionsOf(l.Name))
		m.Name, m.Title, m.Value, m.Median = name+" p50", title+" p50", l.P50/1000, true
		m.AtLeast = l.IsLowerBound(50)
		all = append(all, m)
		m.Name, m.Title, m.Value, m.Median = name+" p99", title+" p99", l.P99/1000, false
		m.AtLeast = l.IsLowerBound(99)
		all = append(all, m)
	}
	return all
}

// OwnRequests is the figure of the requests that the scenario's steps make.
var OwnRequests = reports.RequestsName("kubectl")

func requests(r *reports.Report, m Reading) []Reading {
	s := sums{described: m}
	for i := range r.Requests {
		s.add(reports.RequestsName(r.Requests[i].Client), float64(r.Requests[i].Count))
	}
	return s.readings()
}

func cpu(r *reports.Report, m Reading) []Reading {
	s := sums{described: m}
	for i := range r.Costs {
		s.add(reports.CPUName(r.Costs[i].Operation), r.Costs[i].CPUSeconds)
	}
	return withWholePrograms(s.readings())
}

// sums adds up cumulative figures by name.
type sums struct {
	described Reading
	all       []Reading
	whole     float64
}

func (s *sums) add(name string, value float64) {
	i := slices.IndexFunc(s.all, func(m Reading) bool { return m.Name == name })
	if i < 0 {
		i, s.all = len(s.all), append(s.all, s.described.named(name, 0))
	}
	if name == OwnRequests {
		s.all[i].Better = catalogue.Neither
	}
	s.all[i].Value += value
	s.whole += value
}

func (s *sums) readings() []Reading {
	for i := range s.all {
		s.all[i].Total, s.all[i].Least = s.all[i].Name, s.whole*leastShare
	}
	return s.all
}

// isTime matches the measures that stored results have in seconds. The catalogue lacks those of benchmarks.
var isTime = regexp.MustCompile(`(_seconds|-latency)\b|^(create_to|schedule_to|run_to)_|^pod_startup\b`)

// isPercentile matches the end of their names.
var isPercentile = regexp.MustCompile(` p[\d.]+$`)

// measures returns the scenario's measures. The kind of bound determines which direction is better, and otherwise the catalogue.
func measures(r *reports.Report, described Reading) (all []Reading) {
	for i := range r.Measures {
		measure := &r.Measures[i]
		if measure.Value == nil {
			continue
		}
		m := described
		if f, listed := catalogue.ParseFigure(measure.Metric); listed {
			m = m.as(f)
		} else if title := measure.Title(); title != measure.Metric {
			m.Title = strings.TrimPrefix(title, "the ")
		}
		m.Name, m.Value, m.Total = measure.Metric, *measure.Value, isPercentile.ReplaceAllString(measure.Metric, "")
		m.Editions, m.AtLeast = slices.Concat(m.Editions, EditionsOf(m.Name)), measure.AtLeast
		if isTime.MatchString(m.Name) {
			m.Unit, m.Least = Seconds, max(m.Least, catalogue.LeastLatency)
		}
		switch {
		case strings.HasPrefix(measure.Bound, "from "):
			m.Better = catalogue.Neither
		case strings.HasPrefix(measure.Bound, "at most"), measure.Bound == reports.LowerIsBetter:
			m.Better = lower
		case strings.HasPrefix(measure.Bound, "at least"), measure.Bound == reports.HigherIsBetter:
			m.Better = higher
		}
		all = append(all, m)
	}
	return all
}

// ExpectationName is the name of the figure that says when an expectation was met.
func ExpectationName(id string) string { return "time of: " + id }

// timeUntil begins the name of the figure that says how long an expectation took to be met.
const timeUntil = "time until: "

// expectations returns two figures for each eventually: when it was met, and how long that took. Only the second can
// regress, because the first also grows when an earlier step is late.
func expectations(r *reports.Report, described Reading) (all []Reading) {
	for i := range r.Expectations {
		e := &r.Expectations[i]
		if e.Kind != "eventually" || e.At == nil {
			continue
		}
		described.Unmet = e.Verdict != reports.Held
		m := described.named(ExpectationName(e.ID), *e.At)
		m.Title, m.In = "moment of “"+e.Title()+"”", Baselines // In a curve, the time until it was met says the same.
		all = append(all, m)
		if began, known := firstEvaluated(r, e.ID); known {
			m = described.named(timeUntil+e.ID, *e.At-began)
			m.Title, m.Awaited = "time until “"+e.Title()+"”", e.Title()
			m.Better, m.Step, m.Least = lower, stepEndedBy(r, began), catalogue.LeastConvergence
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
