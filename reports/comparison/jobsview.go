package comparison

import (
	"cmp"
	"fmt"
	"html/template"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

// jobsView shows the jobs of a scenario. Its titles end with suffix.
type jobsView struct {
	prose
	scenario, suffix string
}

// jobTime is a time of which summaries have the distribution.
type jobTime struct {
	title string
	of    func(*jobSummary) []float64
}

var jobTimes = []jobTime{
	{"waiting time", func(s *jobSummary) []float64 { return s.Waiting }},
	{"completion time", func(s *jobSummary) []float64 { return s.Completion }},
}

func (v jobsView) sections(drawn bool) (all []sheet.Section) {
	table := v.distributions()
	if len(table.rows) == 0 {
		return nil
	}
	if drawn {
		var charts []template.HTML
		for _, t := range jobTimes {
			charts = append(charts, v.distributionChart(t))
		}
		all = append(all, sheet.Section{Title: "Jobs" + v.suffix, Shown: sheet.InPage, Charts: append(v.overTime(), charts...)})
	}
	all = append(all, table.shown(sheet.Verbose))
	for _, s := range v.challengers(v.scenario) {
		all = append(all, v.changes(s).shown(sheet.Folded))
	}
	return all
}

// distribution returns the median over the seeds of each of jobPercentiles, and the share of jobs that finished.
func (v jobsView) distribution(scheduler string, t jobTime) (medians []float64, share float64) {
	columns := make([][]float64, len(jobPercentiles))
	count, finished := 0, 0
	for _, r := range v.runsOf(v.scenario, scheduler) {
		if r.Jobs == nil || !slices.Contains(v.complete(v.scenario), r.Seed) {
			continue
		}
		count, finished = count+r.Jobs.summary.Count, finished+r.Jobs.summary.Finished
		if values := t.of(&r.Jobs.summary); len(values) == len(columns) {
			for i, x := range values {
				columns[i] = append(columns[i], x)
			}
		}
	}
	if len(columns[0]) == 0 {
		return nil, 0
	}
	for _, column := range columns {
		medians = append(medians, statistics.Median(column))
	}
	return medians, float64(finished) / float64(count)
}

func (v jobsView) distributions() section {
	s := section{title: "Times of finished jobs, s: medians over the seeds" + v.suffix, header: []string{v.noun() + " and time", "finished", "p25", "p50", "p75", "p90", "p99", "longest"}}
	for _, t := range jobTimes {
		for _, name := range v.Ranked(v.scenario) {
			values, share := v.distribution(name, t)
			if values == nil {
				continue
			}
			row := []string{v.label(v.scenario, name) + ": " + t.title, units.Percent(share)}
			for _, p := range []float64{25, 50, 75, 90, 99, 100} {
				row = append(row, units.Number(values[slices.Index(jobPercentiles, p)]))
			}
			s.rows = append(s.rows, row)
		}
	}
	return s
}

func (v jobsView) distributionChart(t jobTime) template.HTML {
	c := chart.Lines{Caption: "Finished jobs with at most this " + t.title + ", %: further left is better.", Y: chart.Axis{To: 100}}
	low, high := math.Inf(1), 0.0
	for _, name := range v.Ranked(v.scenario) {
		s := chart.Series{Name: v.label(v.scenario, name), Color: plots{v.prose}.color(name)}
		values, _ := v.distribution(name, t)
		for i, x := range values {
			y := jobPercentiles[i]
			s.Points, low, high = append(s.Points, chart.Point{X: x, Y: y, Low: y, High: y}), min(low, x), max(high, x)
		}
		if values != nil {
			c.Series = append(c.Series, s)
		}
	}
	if c.X = chart.FromZero(high, t.title+", s"); high > 100*max(1, low) {
		c.X = chart.LogAround(max(1, low), high, t.title+", s (logarithmic; shorter times are at the left edge)")
	}
	return c.HTML()
}

// details returns the summary of a scheduler's run with the first seed, or an empty one.
func (v jobsView) details(scheduler string) *jobSummary {
	if runs := v.runsOf(v.scenario, scheduler); len(runs) > 0 && runs[0].Seed == v.Seeds[0] && runs[0].Jobs != nil {
		return &runs[0].Jobs.summary
	}
	return &jobSummary{}
}

// mostChanges is the number of gains, and of losses, that a table shows.
const mostChanges = 5

// changes lists the jobs whose completion time differs most from that with the baseline.
func (v jobsView) changes(candidate string) section {
	baseline := v.baseline(v.scenario)
	before, after := v.details(baseline), v.details(candidate)
	if before.Count == 0 || after.Count == 0 {
		return section{}
	}
	s := section{title: fmt.Sprintf("Jobs that gained and lost most with %s: completion time, s, seed %d%s", candidate, v.Seeds[0], v.suffix)}
	if !before.hasEachJob() || !after.hasEachJob() {
		s.lines = []string{"Not known: resumed and merged runs keep single jobs only for workloads of up to " +
			units.Grouped(mostStoredJobs) + ". Run this seed alone to see them."}
		return s
	}
	gains, losses, equal := changedJobs(before, after)
	s.lines = []string{fmt.Sprintf("Of the jobs that finished with both, %d took less time than with %s, %d more, and %d the same.", len(gains), baseline, len(losses), equal)}
	s.header = []string{"job", baseline, candidate, "difference"}
	seconds := Metric{Digits: 3}
	for _, all := range [][]jobChange{gains, losses} {
		slices.SortFunc(all, func(a, b jobChange) int {
			return cmp.Or(cmp.Compare(math.Abs(b.by), math.Abs(a.by)), a.index-b.index)
		})
		for _, c := range all[:min(len(all), mostChanges)] {
			took := after.Times[c.index]
			s.rows = append(s.rows, []string{layout.OneLine(after.Names[c.index]), seconds.Figure(took - c.by), seconds.Figure(took), seconds.signed(c.by)})
		}
	}
	return s
}

func (s *jobSummary) hasEachJob() bool { return len(s.Names) == s.Count && len(s.Times) == s.Count }

// jobChange is the change of a job's completion time.
type jobChange struct {
	index int
	by    float64
}

// changedJobs compares the jobs that finished in both runs. Indexes are those of after.
func changedJobs(before, after *jobSummary) (gains, losses []jobChange, equal int) {
	for i, old := range before.timesOf(after.Names) {
		switch c := (jobChange{i, thousandths(after.Times[i] - old)}); {
		case old == notFinished || after.Times[i] == notFinished:
		case c.by < 0:
			gains = append(gains, c)
		case c.by > 0:
			losses = append(losses, c)
		default:
			equal++
		}
	}
	return gains, losses, equal
}

// timesOf returns the times of some jobs. Jobs with the same name are matched in order.
func (s *jobSummary) timesOf(names []string) []float64 {
	if slices.Equal(s.Names, names) {
		return s.Times
	}
	byName := map[string][]float64{}
	for i, name := range s.Names {
		byName[name] = append(byName[name], s.Times[i])
	}
	times := slices.Repeat([]float64{notFinished}, len(names))
	for i, name := range names {
		if left := byName[name]; len(left) > 0 {
			times[i], byName[name] = left[0], left[1:]
		}
	}
	return times
}
