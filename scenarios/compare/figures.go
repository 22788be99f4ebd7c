package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// figure is a metric of a comparison whose values come from a measure of the scenario.
type figure struct {
	metric comparison.Metric
	of     catalogue.Figure
	// asked is true if the user has named it.
	asked bool
}

// scenarioFigures are what a comparison of scenarios measures besides the metrics of its kind: what the user names, convergence, and the
// scenarios' own measures.
type scenarioFigures struct {
	all []figure
	// asked are the names that the user has given, also those of other metrics.
	asked []string
}

// newFigures ignores the names that are among the usual metrics, and those that are not in the catalogue.
func newFigures(all []*scenarios.Scenario, usual []comparison.Metric, asked []string) (scenarioFigures, error) {
	f := scenarioFigures{asked: asked}
	for _, name := range asked {
		of, listed := catalogue.ParseFigure(name)
		if !listed || find(usual, name) != nil || f.named(name) != nil || catalogue.Get(of.Metric).Source == catalogue.Comparison {
			continue
		}
		of = completed(of, all)
		for _, s := range all {
			if err := checkFigure(s, of); err != nil {
				return f, fmt.Errorf("metric %s in scenario %s: %w", name, s.Metadata.Name, err)
			}
		}
		f.all = append(f.all, figure{metric: metricOfFigure(name, of, all), of: of, asked: true})
	}
	imply := func(name string, of catalogue.Figure) {
		isSame := func(other figure) bool { return other.of.String() == of.String() }
		if find(usual, name) == nil && f.named(name) == nil && !slices.ContainsFunc(f.all, isSame) {
			f.all = append(f.all, figure{metric: metricOfFigure(name, of, all), of: of})
		}
	}
	if len(all) > 0 && len(all[0].Spec.Steps) > 0 && !planning.PlaysHistory(all[0]) {
		imply(catalogue.Convergence, completed(catalogue.Figure{Metric: catalogue.Convergence}, all))
	}
	for _, s := range all {
		for i := range s.Spec.Measure {
			of := verdict.FigureOf(&s.Spec.Measure[i])
			imply(of.String(), of)
		}
	}
	return f, nil
}

func (f *scenarioFigures) named(name string) *figure {
	if i := slices.IndexFunc(f.all, func(x figure) bool { return x.metric.Name == name }); i >= 0 {
		return &f.all[i]
	}
	return nil
}

// completed adds what a name leaves open. A metric's bare name stands for the scenarios' own measure of it, if they have just one.
// A distribution is judged at the same percentile as the usual latencies.
func completed(of catalogue.Figure, all []*scenarios.Scenario) catalogue.Figure {
	if own, found := onlyMeasure(of.Metric, all); found && of.String() == of.Metric {
		return own
	}
	if catalogue.Get(of.Metric).Kind == catalogue.Distribution {
		of.Percentile = cmp.Or(of.Percentile, judgedPercentile)
	}
	return of
}

// onlyMeasure returns the figure of a metric that all scenarios measure, if they measure no other one of it.
func onlyMeasure(metric string, all []*scenarios.Scenario) (only catalogue.Figure, found bool) {
	for _, s := range all {
		for i := range s.Spec.Measure {
			of := verdict.FigureOf(&s.Spec.Measure[i])
			if of.Metric != metric {
				continue
			}
			if found && of.String() != only.String() {
				return only, false
			}
			only, found = of, true
		}
	}
	return only, found && !slices.ContainsFunc(all, func(s *scenarios.Scenario) bool { return measureOf(s, only) == nil })
}

// measureOf returns the scenario's first measure of a figure, or nil.
func measureOf(s *scenarios.Scenario, of catalogue.Figure) *format.Measure {
	for i := range s.Spec.Measure {
		if m := &s.Spec.Measure[i]; verdict.FigureOf(m).String() == of.String() {
			return m
		}
	}
	return nil
}

// unbounded returns the measure of a figure. It returns an error if from or until is invalid.
func unbounded(of catalogue.Figure) (format.Measure, error) {
	from, fromErr := format.ParseAfter(of.From)
	until, untilErr := format.ParseAfter(of.Until)
	return format.Measure{
		Metric: of.Metric, Fault: of.Step, Labels: of.Labels, Percentile: of.Percentile, From: from, Until: until, Selector: of.Selector,
	}, cmp.Or(fromErr, untilErr)
}

// checkFigure finds what keeps a scenario from measuring a figure.
func checkFigure(s *scenarios.Scenario, of catalogue.Figure) error {
	m, err := unbounded(of)
	if err != nil || measureOf(s, of) != nil {
		return err
	}
	for _, name := range []string{m.Fault, m.From.Step, m.Until.Step} {
		isStep := func(step format.Step) bool { return step.Name == name } //wording:allow Users choose the step by its name.
		if name != "" && !slices.ContainsFunc(s.Spec.Steps, isStep) {
			return fmt.Errorf("no step is called %q", name)
		}
	}
	return verdict.CheckMeasure(&m)
}

// metricOfFigure takes the direction from the catalogue. If that has none, a bound of the scenario may tell it.
func metricOfFigure(name string, of catalogue.Figure, all []*scenarios.Scenario) comparison.Metric {
	m := comparison.MetricOf(of.Metric)
	m.Name, m.Title = name, of.Title()
	for _, s := range all {
		own := measureOf(s, of)
		switch {
		case m.Better != catalogue.Neither, own == nil, own.Max.Set == own.Min.Set:
		case own.Max.Set:
			m.Better = catalogue.Lower
		default:
			m.Better = catalogue.Higher
		}
	}
	return m
}

// measuredIn returns a copy of a scenario that also measures convergence and what the user has named. These measures have no bounds.
func (f *scenarioFigures) measuredIn(s *scenarios.Scenario) *scenarios.Scenario {
	s = s.Complete()
	for _, x := range f.all {
		if (x.asked || x.metric.Name == catalogue.Convergence) && measureOf(s, x.of) == nil {
			m, _ := unbounded(x.of) // checkFigure has accepted it.
			s.Spec.Measure = append(s.Spec.Measure, m)
		}
	}
	return s.Complete()
}

// addTo adds the figures to the usual metrics. Those of them that are only shown on request get their direction if the user names them.
func (f *scenarioFigures) addTo(usual []comparison.Metric) []comparison.Metric {
	all := slices.Clone(usual)
	for i := range all {
		if row, listed := catalogue.Find(all[i].Name); listed && slices.Contains(f.asked, row.Name) {
			all[i].Better = row.Better
		}
	}
	for _, x := range f.all {
		all = append(all, x.metric)
	}
	for i := range all {
		all[i].Asked = slices.Contains(f.asked, all[i].Name)
	}
	return all
}

// ownMetrics returns the names that a scenario's measures have in the comparison. It must be called before measuredIn adds others.
func (f *scenarioFigures) ownMetrics(s *scenarios.Scenario) (names []string) {
	for i := range s.Spec.Measure {
		name := verdict.FigureOf(&s.Spec.Measure[i]).String()
		if j := slices.IndexFunc(f.all, func(x figure) bool { return x.of.String() == name }); j >= 0 {
			name = f.all[j].metric.Name
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// read gives a run the values that its report has. It drops the note that convergence was not measured, unless the user has named it.
func (f *scenarioFigures) read(run *comparison.Run, r *reports.Report) {
	for _, x := range f.all {
		switch row := rowOf(r, x.of); {
		case row != nil && row.AtLeast && x.of.IsConvergence(): // Its value is only the length of the run.
			text := "the cluster had not converged when the run ended, so " + x.of.Title() + " is not compared"
			addRemark(run, "convergence-not-compared", x.metric.Name, text)
		case row != nil && row.Value != nil:
			run.Measures = append(run.Measures, catalogue.Measure{Metric: x.metric.Name, Value: *row.Value, AtLeast: row.AtLeast})
		case !x.asked && x.metric.Name == catalogue.Convergence:
			run.Notes = slices.DeleteFunc(run.Notes, func(n reports.Note) bool {
				return n.Code == reports.CodeNotMeasured && n.Subject == x.of.String()
			})
		}
	}
}

// noteLowerBounds says which values of a run are lower bounds.
func noteLowerBounds(run *comparison.Run) {
	var names []string
	for _, m := range run.Measures {
		if m.AtLeast && !slices.Contains(names, m.Metric) {
			names = append(names, m.Metric)
		}
	}
	if list := strings.Join(names, ", "); list != "" {
		const text = "the run ended while pods, replicas or calls still waited, so these are lower bounds: "
		addRemark(run, comparison.CodeLowerBounds, list, text+list)
	}
}

func addRemark(run *comparison.Run, code reports.Code, subject, message string) {
	run.Notes = append(run.Notes, reports.Note{Kind: reports.Remark, Code: code, Subject: subject, Message: message})
}

func rowOf(r *reports.Report, of catalogue.Figure) *reports.Measure {
	if i := slices.IndexFunc(r.Measures, func(m reports.Measure) bool { return m.Metric == of.String() }); i >= 0 {
		return &r.Measures[i]
	}
	return nil
}

// explaining has the latencies whose splits explain the usual metrics.
var explaining = map[string]catalogue.Figure{
	catalogue.PodStartup:   {Metric: catalogue.PodStartup, Percentile: 99},
	attempts:               {Metric: attempts, Labels: map[string]string{"result": "scheduled"}, Percentile: 99},
	"pending_seconds_mean": {Metric: catalogue.CreateToSchedule, Percentile: 50},
	"pending_seconds_p50":  {Metric: catalogue.CreateToSchedule, Percentile: 50},
	"pending_seconds_p90":  {Metric: catalogue.CreateToSchedule, Percentile: 90},
	"pending_seconds_p99":  {Metric: catalogue.CreateToSchedule, Percentile: 99},
}

// timeOf returns the time whose split explains a metric, if there is one.
func (f *scenarioFigures) timeOf(metric string) (of catalogue.Figure, found bool) {
	x := f.named(metric)
	if x == nil {
		of, found = explaining[metric]
		return of, found
	}
	row := catalogue.Get(x.of.Metric)
	return x.of, x.of.IsConvergence() || row.Kind == catalogue.Distribution && row.Unit == catalogue.Seconds
}

// splitOf returns the split of a time, or else that of the median or of the slowest sample, whichever is nearer. It may return nil.
func splitOf(r *reports.Report, of catalogue.Figure) *reports.Split {
	if row := rowOf(r, of); row != nil {
		if split := cmp.Or(r.SplitOfMeasure(row.ID), r.SplitOfStep(row.Step)); split != nil {
			return split
		}
	}
	const median, slowest = 50, 100
	if of.Percentile < (median+slowest)/2 {
		return r.SplitOf(of.Metric, of.Selection(), median)
	}
	return r.SplitOf(of.Metric, of.Selection(), slowest)
}
