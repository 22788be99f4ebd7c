package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
)

// Arrivals compares schedulers on tables of jobs. Each run lasts until the work is done.
type Arrivals struct {
	options   Options
	timelines []*timeline
	// candidates are in cells without a seed.
	candidates map[Cell]*resolved
}

const (
	codeRowsLeftOut    reports.Code = "rows-left-out"
	codeTraceAssumed   reports.Code = "trace-assumed"
	codeJobsNeverFit   reports.Code = "jobs-never-fit"
	codeEstimatesExact reports.Code = "estimates-exact"
)

// newArrivals checks everything that can be wrong.
func newArrivals(o Options, workloads ...*workload) (Subject, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	if foreign.RegisteredControlPlane().Any() && !o.WholeCluster {
		return nil, errNoControlPlane
	}
	a := &Arrivals{options: o, candidates: map[Cell]*resolved{}}
	for _, w := range workloads {
		timelines, err := timelinesOf(w, &o)
		if err != nil {
			return nil, err
		}
		for _, t := range timelines {
			if a.timeline(t.name) != nil {
				return nil, fmt.Errorf("%s is named twice", t.name)
			}
			a.timelines = append(a.timelines, t)
		}
	}
	if len(a.timelines) == 0 {
		return nil, errors.New("name at least one load")
	}
	for _, name := range o.Schedulers {
		if err := a.addCandidate(name); err != nil {
			return nil, err
		}
	}
	return a, nil
}

func timelinesOf(w *workload, o *Options) (all []*timeline, err error) {
	if len(o.Vary) > 0 {
		return variedTimelines(w, o)
	}
	for _, text := range o.Loads {
		t, err := newTimeline(w, text, o)
		if err != nil {
			return nil, err
		}
		all = append(all, t)
	}
	return all, nil
}

func (a *Arrivals) addCandidate(name string) error {
	r, err := a.options.find(name)
	if err != nil {
		return err
	}
	if err := a.checkReal(r); err != nil {
		return err
	}
	for _, t := range a.timelines {
		base := t.scheduler
		if t.typical != nil { // FGD knows the trace's typical pods in advance, as in its paper.
			if base, err = config.Default(config.Options{Workload: t.typical}); err != nil {
				return err
			}
		}
		if a.candidates[Cell{Scheduler: name, Scenario: t.name}], err = r.over(config.Base{Configuration: base}); err != nil {
			return err
		}
	}
	return nil
}

// checkReal refuses a real scheduler that cannot run the first table.
func (a *Arrivals) checkReal(r *resolved) error {
	if err := r.checkRegistered(); err != nil || !r.isReal() {
		return err
	}
	t := a.timelines[0]
	table, err := t.draw(a.options.Seeds[0], &a.options)
	if err != nil {
		return err
	}
	s, err := a.scenario(t, table, r)
	if err != nil {
		return err
	}
	return r.checkStart(s)
}

func (a *Arrivals) timeline(name string) *timeline {
	if i := slices.IndexFunc(a.timelines, func(t *timeline) bool { return t.name == name }); i >= 0 {
		return a.timelines[i]
	}
	return nil
}

// Header implements Subject.
func (a *Arrivals) Header() comparison.Header {
	o, first, level := &a.options, a.timelines[0], "scheduler alone"
	h := comparison.Header{
		Version: comparison.Version, Subject: "a table of jobs (" + first.table.Format + ")", Ties: clusterTies[o.Ties],
		Schedulers: o.Schedulers, Seeds: o.Seeds[:1], HostCost: "a run's CPU time by its placements, measures included",
	}
	if first.openb != nil {
		h.Subject, h.Ties = "arrivals and departures", tieRules[openb.Ties(o.Ties)]
	}
	if o.WholeCluster {
		level = "whole cluster"
	}
	for _, name := range o.Schedulers {
		r := a.candidates[Cell{Scheduler: name, Scenario: first.name}]
		h.Details = append(h.Details, comparison.Detail{
			Name: name, About: r.about, Hash: r.hash, AssumedCost: r.assumed && o.WholeCluster, Real: r.isReal(), Metered: r.isMetered(),
		})
	}
	for _, t := range a.timelines {
		if !t.exact {
			h.Seeds = o.Seeds
		}
		h.Scenarios = append(h.Scenarios, comparison.Scenario{
			Name: t.name, About: t.about, Hash: t.hash(o), CostTable: t.costTable, Level: level, Varies: t.varies(), Exact: t.exact,
			Varied: t.point.varied, Value: t.point.value, Curve: t.point.curve, Decides: t.decides(), Vary: t.vary,
		})
	}
	return h
}

// Run implements Subject.
func (a *Arrivals) Run(ctx context.Context, c Cell) (comparison.Run, error) {
	t := a.timeline(c.Scenario)
	table, err := t.draw(c.Seed, &a.options)
	if err != nil {
		return comparison.Run{}, err
	}
	simulate := a.runAlone
	if a.options.WholeCluster {
		simulate = a.runWhole
	}
	candidate := a.candidates[Cell{Scheduler: c.Scheduler, Scenario: c.Scenario}]
	run, result, err := simulate(ctx, c, table, candidate)
	if err != nil {
		return comparison.Run{}, cmp.Or(ctx.Err(), fmt.Errorf("%s: %w", c, err))
	}
	if (candidate.source.installed != nil || candidate.isReal()) && result.Placed == 0 && len(run.Findings) > 0 {
		return run, nil // There is nothing to measure.
	}
	if t.openb != nil {
		run.Measures = append(run.Measures, arrivalMeasures(result, t.warmUp())...)
		run.Latency = comparison.LatencyOfWaits(podWaits(result, t.warmUp()))
	}
	addJobs(&run, &result.Outcome)
	if !t.autoscaled || !a.options.WholeCluster {
		run.LowerBounds = jobs.MakespanBound(result.Records, table.Nodes)
	}
	if !candidate.isReal() { // The time of another process is not measured.
		run.Decisions = result.Placed
	}
	run.Findings, run.Notes = append(run.Findings, unfinishedJobs(result)...), append(run.Notes, t.notes...)
	if candidate.config.QueuesJobs() && (candidate.reads == nil || candidate.reads.Estimate) {
		run.Notes = append(run.Notes, exactEstimates(t.table)...)
	}
	run.Notes = append(run.Notes, t.columns.ignoredBy(candidate, t.failures.Every > 0)...)
	return run, nil
}

// exactEstimates says if schedulers know more than real ones could.
func exactEstimates(t *jobs.Table) []reports.Note {
	count := 0
	for i := range t.Jobs {
		if t.Jobs[i].Estimate == 0 {
			count++
		}
	}
	if count == 0 {
		return nil
	}
	text := fmt.Sprintf("estimates are the true durations for %d of the trace's %s, which have none",
		count, units.Count(len(t.Jobs), "job"))
	return []reports.Note{{Kind: reports.Assumed, Code: codeEstimatesExact, Subject: t.Name, Message: text}}
}

func (a *Arrivals) runAlone(ctx context.Context, c Cell, table *jobs.Table, candidate *resolved) (comparison.Run, *alone.Result, error) {
	result, err := alone.Run(ctx, alone.Config{
		Jobs: table.Jobs, Nodes: table.Nodes, Scheduler: candidate.config, Seed: c.Seed, Gauges: a.timeline(c.Scenario).gauges(table.Jobs),
		Failures: a.options.failures(), Started: func(s *sim.Simulation) { a.options.started(ctx, s) },
	})
	return comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed}, result, err
}

// scenario returns what a candidate runs for a table in a whole cluster.
func (a *Arrivals) scenario(t *timeline, table *jobs.Table, candidate *resolved) (*scenarios.Scenario, error) {
	if a.options.Cluster != nil { // The table has its nodes from that cluster, so they must not be added to it.
		table = &jobs.Table{Name: table.Name, Format: table.Format, Jobs: table.Jobs}
	}
	return a.options.scenarioFor(candidate, scenarioOfTable(table, t.cluster, a.options.failures()))
}

// runWhole returns the result in the form of a run of the scheduler alone, without gauges.
func (a *Arrivals) runWhole(ctx context.Context, c Cell, table *jobs.Table, candidate *resolved) (comparison.Run, *alone.Result, error) {
	s, err := a.scenario(a.timeline(c.Scenario), table, candidate)
	if err != nil {
		return comparison.Run{}, nil, err
	}
	e, err := candidate.start(s, scenarios.Options{Seed: c.Seed, SecondRun: c.Seed == a.options.Seeds[0], Pods: a.options.KeepPods}, nil)
	if err != nil {
		return comparison.Run{}, nil, err
	}
	defer e.Close()
	a.options.started(ctx, e.Simulation())
	outcome := e.FollowJobs()
	report, err := e.Finish(ctx)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return comparison.Run{}, nil, err
	}
	result := &alone.Result{Outcome: *outcome()}
	var never []*jobs.Job
	for i := range result.Records {
		result.Placed += len(result.Records[i].Nodes)
		if result.Records[i].State == jobs.NeverFits {
			never = append(never, result.Records[i].Job)
		}
	}
	slices.SortStableFunc(never, func(a, b *jobs.Job) int { return cmp.Compare(a.Name, b.Name) }) // All seeds name the same one.
	notes := append(report.AllNotes(), neverFitNotes(table, "beside its own pods, the cluster", never)...)
	run := comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed, Findings: report.NamedFindings(), Notes: notes}
	run.Latency, run.Pods = comparison.LatencyOfReport(report), report.Pods
	a.options.addComputation(&run, candidate, report)
	return run, result, nil
}

// unfinishedJobs fails a run that leaves work undone, because the other jobs seem to do better without it.
func unfinishedJobs(r *alone.Result) []reports.Finding {
	first, count := 0, 0
	for i, record := range slices.Backward(r.Records) {
		if record.State != jobs.Finished && record.State != jobs.NeverFits {
			first, count = i, count+1
		}
	}
	if count == 0 {
		return nil
	}
	record := &r.Records[first]
	text := fmt.Sprintf("%d of %s did not finish: %s", count, units.Count(len(r.Records), "job"), asks(record.Job))
	last := jobs.OtherCause // The run has ended with nothing else on the nodes, so the job's last hold is what stops it.
	if n := len(record.Waits); n > 0 {
		last = record.Waits[n-1].Cause
	}
	switch {
	case record.State == jobs.Failed && record.Restarts+record.Preemptions > jobs.MostFutile:
		text += fmt.Sprintf("; it was interrupted %d times in a row before it could save any work", jobs.MostFutile)
	case last == jobs.Quota:
		text += "; no quota admits it"
	case last == jobs.QueueOrder:
		text += "; the queue's order never started it"
	case r.LastRejection != "":
		text += "; the scheduler last said: " + r.LastRejection
	}
	return []reports.Finding{{Source: reports.SourceRun, Code: codeJobsIncomplete, Object: "jobs", Message: text}}
}

// tableNotes says what is assumed about a trace, and which parts of it do not run.
func tableNotes(t *jobs.Table, wholeCluster bool) (all []reports.Note) {
	add := func(kind reports.NoteKind, code reports.Code, text string) {
		all = append(all, reports.Note{Kind: kind, Code: code, Subject: t.Name, Message: text})
	}
	if rows := traces.LeftOut(t); rows != "" {
		add(reports.Skipped, codeRowsLeftOut, "left out "+rows)
	}
	if len(t.Assumptions) > 0 {
		add(reports.Assumed, codeTraceAssumed, strings.Join(t.Assumptions, "; "))
	}
	if !wholeCluster { // There, other pods and autoscalers decide what fits.
		all = append(all, neverFitNotes(t, "the empty cluster", neverFitting(t))...)
	}
	return all
}

func neverFitNotes(t *jobs.Table, where string, never []*jobs.Job) []reports.Note {
	if len(never) == 0 {
		return nil
	}
	return []reports.Note{{Kind: reports.Skipped, Code: codeJobsNeverFit, Subject: t.Name, Message: fmt.Sprintf(
		"%s cannot hold %d of %s: %s", where, len(never), units.Count(len(t.Jobs), "job"), asks(never[0]))}}
}
