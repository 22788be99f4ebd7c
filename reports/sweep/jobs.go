package sweep

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

const (
	codeFewerJobs    reports.Code = "fewer-jobs-fit"
	codeJobsNeverFit reports.Code = "jobs-never-fit"
)

// Keys of reports.ReplayedJobs.Metrics.
const (
	allJobs    = "jobs"
	neverFit   = "jobs_never_fit"
	unfinished = "jobs_unfinished"
	meanWait   = "waiting_seconds_mean"
	makespan   = "makespan_seconds"
)

// The names of the curves of lost jobs begin with these words.
const (
	leftOutName    = "left-out jobs"
	unfinishedName = "unfinished jobs"
)

// fewerJobs returns a finding for each table of which a run has left out more jobs than the run of another value with the same seed.
// Such a run had less to do, so it cannot hold.
func (d *Document) fewerJobs(r *reports.Report, runs [][]*reports.Report) (all []reports.Finding) {
	for step, j := range r.Jobs {
		value, least := leastLeftOut(r, step, runs)
		if value < 0 {
			continue
		}
		text := fmt.Sprintf("%s; at %s, %.0f of them can", leftOutText(j), d.setting(value), j.Metrics[neverFit]-least)
		if least == 0 {
			text = fmt.Sprintf("%s; at %s, all fit", leftOutText(j), d.setting(value))
		}
		all = append(all, reports.Finding{Source: reports.SourceRun, Code: codeFewerJobs, Subject: j.Step, Object: j.Trace, Message: text})
	}
	return all
}

func isFewerJobs(f reports.Finding) bool { return f.Code == codeFewerJobs }

// leastLeftOut returns the first value that leaves out the fewest jobs of a run's table, and their number. The value is -1 if none leaves
// out fewer than the run. Steps are matched by position, because their IDs may depend on the value.
func leastLeftOut(r *reports.Report, step int, runs [][]*reports.Report) (value int, least float64) {
	own := r.Jobs[step]
	value, least = -1, own.Metrics[neverFit]
	for i := 0; i < len(runs) && least > 0; i++ {
		k := slices.IndexFunc(runs[i], func(other *reports.Report) bool { return other.Seed == r.Seed })
		if k < 0 || runs[i][k].Partial != "" || step >= len(runs[i][k].Jobs) {
			continue
		}
		j := runs[i][k].Jobs[step]
		if j.Trace == own.Trace && j.Metrics[allJobs] == own.Metrics[allJobs] && j.Metrics[neverFit] < least {
			value, least = i, j.Metrics[neverFit]
		}
	}
	return value, least
}

func leftOutText(j reports.ReplayedJobs) string {
	return fmt.Sprintf("%s: %.0f of %s can never fit", j.Trace, j.Metrics[neverFit], units.Count(int(j.Metrics[allJobs]), "job"))
}

// tallyJobs adds the findings of fewerJobs to a tally. Jobs that are left out without such a finding get a note.
func (d *Document) tallyJobs(t *reports.Tally, r *reports.Report, runs [][]*reports.Report) {
	findings := d.fewerJobs(r, runs)
	for _, f := range findings {
		t.Add(reports.Tallied{Finding: f, Repeat: r.Repeat, Seeds: []uint64{r.Seed}})
	}
	for _, j := range r.Jobs {
		if j.Metrics[neverFit] > 0 && !slices.ContainsFunc(findings, func(f reports.Finding) bool { return f.Subject == j.Step }) {
			text := leftOutText(j) + ", and the figures leave them out"
			t.AddNote(reports.Note{Kind: reports.Skipped, Code: codeJobsNeverFit, Subject: j.Trace, Message: text})
		}
	}
}

// jobFigures are the main curves of a step that replays jobs. The mean has the name that baseline.Curves gives it.
var jobFigures = []struct{ key, name, unit string }{
	{key: neverFit, name: leftOutName},
	{key: unfinished, name: unfinishedName},
	{key: meanWait, name: "mean waiting time", unit: "s"},
	{key: "waiting_seconds_p90", name: "waiting time p90", unit: "s"},
}

// jobCurves is baseline.Curves for jobFigures.
func jobCurves(runs []*reports.Report) (all []*baseline.Curve) {
	for _, r := range runs {
		for _, c := range jobSamples(r) {
			i := slices.IndexFunc(all, func(known *baseline.Curve) bool { return known.Name == c.Name })
			if i < 0 {
				all = append(all, c)
				continue
			}
			p := all[i].Points[0]
			p.Samples = append(p.Samples, c.Points[0].Samples...)
		}
	}
	for _, c := range all {
		sumUp(c.Points[0])
	}
	return all
}

// jobSamples returns curves with the one sample of a complete run.
func jobSamples(r *reports.Report) (all []*baseline.Curve) {
	for _, j := range r.Jobs {
		title := "step “" + j.Step + "”"
		if slices.ContainsFunc(r.Timeline, func(s reports.Step) bool { return s.ID == j.Step && s.Unnamed }) {
			title = "table " + j.Trace
		}
		for _, f := range jobFigures {
			if value, measured := j.Metrics[f.key]; measured && r.Partial == "" {
				name := f.name + " of step " + j.Step
				p := &baseline.Point{Samples: []baseline.Sample{{Seed: r.Seed, Value: baseline.Amount(value)}}}
				all = append(all, &baseline.Curve{
					Name: name, Title: f.name + " of " + title, Unit: f.unit, Better: catalogue.Lower,
					Main: true, Family: name, Points: []*baseline.Point{p},
				})
			}
		}
	}
	return all
}

func sumUp(p *baseline.Point) {
	var values []float64
	for _, s := range p.Samples {
		values = append(values, float64(s.Value))
	}
	low, high := statistics.MedianInterval(values)
	p.Seeds, p.Median = len(values), baseline.Amount(statistics.Median(values))
	p.Low, p.High = baseline.Amount(low), baseline.Amount(high)
}
