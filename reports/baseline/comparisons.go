package baseline

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/internal/harms"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// CompareCandidates compares each candidate of a comparison with the same candidate of an earlier one, in each scenario. The result has a
// Scenario for each such pair. threshold is a share, such as 0.1.
func CompareCandidates(before, after *comparison.Document, threshold float64) *Result {
	r := &Result{Threshold: threshold, sides: [2]side{comparisonSide(before), comparisonSide(after)}}
	earlier, later := candidatesOf(before), candidatesOf(after)
	for _, c := range later {
		s := &Scenario{Name: c.name(), candidate: c.candidate, group: c.scenario.Name}
		r.Scenarios = append(r.Scenarios, s)
		r.harms = append(r.harms, harms.In("the new comparison", c.harms())...)
		if i := slices.IndexFunc(earlier, c.is); i >= 0 {
			s.compareCandidate(earlier[i], c, threshold)
		} else {
			s.note(reports.Skipped, codeScenarioNotCompared, "not in the baseline, and not compared")
		}
	}
	for _, c := range earlier {
		if !slices.ContainsFunc(later, c.is) {
			s := &Scenario{Name: c.name(), candidate: c.candidate, group: c.scenario.Name}
			s.note(reports.Skipped, codeScenarioNotCompared, "only in the baseline, and not compared")
			r.Scenarios = append(r.Scenarios, s)
		}
	}
	if r.runs() == 0 {
		r.Problems = append(r.Problems, "nothing was compared: no run has a counterpart of the same scenario, candidate and seed")
	}
	r.compareScenarios(before, after)
	return r
}

// compareScenarios finds the winners, and what has changed about the scenarios themselves.
func (r *Result) compareScenarios(before, after *comparison.Document) {
	for _, is := range after.Scenarios {
		i := slices.IndexFunc(before.Scenarios, func(x comparison.Scenario) bool { return x.Name == is.Name })
		if i < 0 {
			continue
		}
		was := before.Scenarios[i]
		if was.CostTable != is.CostTable && was.CostTable != "" && is.CostTable != "" {
			r.OtherCosts = appendNew(r.OtherCosts, fmt.Sprintf(otherCostsFormat, is.CostTable, was.CostTable))
		}
		r.winners = append(r.winners, winners{is.Name, before.Winner(is.Name), after.Winner(is.Name), was.Hash != is.Hash})
	}
}

// candidateRuns are the runs of one candidate in one scenario.
type candidateRuns struct {
	document  *comparison.Document
	scenario  comparison.Scenario
	candidate string
	runs      []comparison.Run
}

func candidatesOf(d *comparison.Document) (all []*candidateRuns) {
	for _, scenario := range d.Scenarios {
		for _, name := range d.Schedulers {
			c := &candidateRuns{document: d, scenario: scenario, candidate: name}
			for _, run := range d.Runs() {
				if run.Scenario == scenario.Name && run.Scheduler == name {
					c.runs = append(c.runs, run)
				}
			}
			if len(c.runs) > 0 {
				all = append(all, c)
			}
		}
	}
	return all
}

func (c *candidateRuns) name() string { return c.candidate + " on " + c.scenario.Name }

func (c *candidateRuns) is(other *candidateRuns) bool {
	return c.candidate == other.candidate && c.scenario.Name == other.scenario.Name
}

func (c *candidateRuns) find(seed uint64) *comparison.Run {
	if i := slices.IndexFunc(c.runs, func(r comparison.Run) bool { return r.Seed == seed }); i >= 0 {
		return &c.runs[i]
	}
	return nil
}

// compareCandidate pairs the runs by seed, and compares their findings and metrics.
func (s *Scenario) compareCandidate(before, after *candidateRuns, threshold float64) {
	var m matching
	t := newTable()
	for i := range before.runs {
		if seed := before.runs[i].Seed; after.find(seed) == nil {
			m.missing = append(m.missing, seed)
		}
	}
	for i := range after.runs {
		is := &after.runs[i]
		was := before.find(is.Seed)
		if was == nil {
			m.added = append(m.added, is.Seed)
			continue
		}
		s.Seeds = append(s.Seeds, is.Seed)
		s.compareVersions(before.versionOf(was), after.versionOf(is))
		m.addFindings(is.Seed, was.Failures(), is.Failures())
		t.addCandidates(before, after, was, is)
	}
	t.finish()
	s.tried = slices.Clone(s.Seeds)
	for _, seed := range m.added {
		if is := after.find(seed); t.lacksSeeds() && len(is.Failures()) == 0 {
			against := newTable()
			for i := range before.runs {
				against.addCandidates(before, after, &before.runs[i], is)
			}
			t.addUnpaired(against)
			s.tried = append(s.tried, seed)
		}
	}
	s.report(&m)
	s.reportMissing(t.lost, false)
	s.noteRedefined(t.redefined)
	s.noteUnknown(t, nil, nil, threshold)
	s.Changes, s.unchanged, s.Equal = t.changes(threshold)
	s.rank()
}

// addCandidates adds the metrics of an earlier and a later run.
func (t *table) addCandidates(before, after *candidateRuns, was, is *comparison.Run) {
	earlier, later := before.metrics(was, after.document), after.metrics(is, after.document)
	earlier, later = t.sameMeaning(earlier, later, before.document.Definitions, after.document.Definitions)
	t.addRun(is.Seed, earlier, later, noGrowth, 0)
}

// addFindings records a seed whose run has a finding that the earlier run lacks.
func (m *matching) addFindings(seed uint64, before, after []reports.Finding) {
	i := slices.IndexFunc(after, func(f reports.Finding) bool {
		return !slices.ContainsFunc(before, func(known reports.Finding) bool { return known.Key() == f.Key() })
	})
	switch {
	case i < 0:
	case len(before) == 0:
		m.broke.add(seed, reports.Answer{Text: after[i].String()})
	default:
		m.worse.add(seed, reports.Answer{Text: after[i].String()})
	}
}

// metrics returns the values of a run that the tables of the later comparison show.
func (c *candidateRuns) metrics(run *comparison.Run, later *comparison.Document) (all []Metric) {
	for i := range c.document.Metrics {
		described := &c.document.Metrics[i]
		for _, measure := range run.Measures {
			if measure.Metric == described.Name && isShownAt(described, measure.At) && !later.Hides(c.scenario.Name, described.Name) {
				all = append(all, c.metric(described, measure))
			}
		}
	}
	return all
}

func isShownAt(m *comparison.Metric, at *float64) bool {
	return at == nil || slices.Contains(m.At, *at) || m.JudgedAt != nil && *m.JudgedAt == *at
}

func (c *candidateRuns) metric(described *comparison.Metric, measure catalogue.Measure) Metric {
	d := c.document
	m := Metric{
		Name: described.Name, Title: described.Title, Value: measure.Value, Unit: described.Unit, Better: described.Better,
		Least: math.Pow10(-described.Digits) / 2, Loss: d.CountsLostWork(described), Editions: figures.EditionsOf(described.Name),
		exact: c.scenario.Exact, score: true,
	}
	m.AtLeast = measure.AtLeast
	if strings.HasPrefix(described.Name, catalogue.Unavailability) { // Unlike reports of runs, comparisons counted first starts.
		m.Editions = []int{2}
	}
	if measure.At != nil {
		m.Name += fmt.Sprintf(" at %g", *measure.At)
		m.Title += described.Where(*measure.At)
	}
	if slices.Contains(d.Bounds, c.candidate) || c.candidate == d.Reference {
		m.Better = catalogue.Neither
	}
	if m.Unit == "ms" {
		m.Value, m.Unit, m.Least = m.Value/1000, figures.Seconds, catalogue.LeastLatency
	}
	isJudged := measure.At == nil || described.JudgedAt != nil && *described.JudgedAt == *measure.At
	m.Main = isJudged && described == d.Deciding(c.scenario.Name)
	return m
}

// harms returns the candidate's failed runs, and the pods or jobs that it did not run.
func (c *candidateRuns) harms() (all []sheet.Harm) {
	failed := slices.DeleteFunc(slices.Clone(c.runs), func(r comparison.Run) bool { return len(r.Failures()) == 0 })
	if len(failed) > 0 {
		all = append(all, harms.Failure(len(failed), len(c.runs), c.name()+": "+failed[0].Failures()[0].String()))
	}
	for _, h := range c.document.LostWork(c.scenario.Name, c.candidate) {
		h.Text = c.name() + " " + h.Text
		all = append(all, h)
	}
	return all
}
