package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const varyUsage = "run the scenario with each of several values, as `NAME=VALUE,VALUE,...` with a name that --set takes, such as " +
	"nodes=100,500,1000 or kubernetes-version=1.34,1.37; give it twice for a grid; see help sweep"

// maxSweepRuns limits a sweep, all of whose reports are in memory at once.
const maxSweepRuns = 10_000

// sweepRuns is a sweep that is ready to run. jobs has the runs of one cell after those of another.
type sweepRuns struct {
	plan  sweep.Plan
	seeds []uint64
	jobs  []job
}

// sweep is run with --vary.
func (a *app) sweep(ctx context.Context, f *runFlags, args []string) error {
	files, err := openResult(a, podsFormat)
	if err != nil {
		return err
	}
	defer files.discard()
	s, err := prepareSweep(a, f, args)
	if err == nil && a.split.Sharding() {
		return a.executeShard(ctx, f.batch.options(), s.jobs)
	}
	var runs [][]*reports.Report
	var notes []reports.Note
	if err == nil {
		runs, notes, err = executeSweep(ctx, a, f, s)
	}
	if runs == nil {
		none := nothingRan(append(args, f.inputs()...), err)
		return errors.Join(err, files.save(result{
			sheet: &sheet.Sheet{Status: sheet.Undecided, Subject: none[0].Scenario.Name, Reason: none[0].Partial}, summary: a.summarize(none, nil),
			junit: func(w io.Writer) error { return wording.WriteJUnit(w, none) },
			csv:   func(w io.Writer) error { return wording.WriteCSV(w, none) },
			json: func(w io.Writer) error {
				_, err := w.Write(none[0].JSON())
				return err
			},
		}))
	}
	d := sweep.New(s.plan, s.seeds, runs, append(a.seedWarning(f.seeds), notes...))
	summary := a.newSummary()
	summary.Notes, summary.Tallies = d.Notes, d.Subjects()
	r := result{sheet: drawnIfWanted(files, d), summary: summary, json: d.WriteJSON, runs: s.named(runs)}
	r.csv = func(w io.Writer) error { return wording.WriteCSV(w, r.runs) }
	if err := errors.Join(err, f.batch.saved(files.write(r))); err != nil {
		return err
	}
	if err = verdictError(summary); err != nil && ctx.Err() != nil {
		return errInterrupted
	}
	return err
}

// prepareSweep loads and checks the scenario in every cell before anything runs.
func prepareSweep(a *app, f *runFlags, args []string) (*sweepRuns, error) {
	plan, err := f.sweepPlan()
	if err != nil {
		return nil, err
	}
	rewind, err := a.keepInput(slices.Contains(args, "-") || slices.Contains(f.manifests, "-"))
	if err != nil {
		return nil, err
	}
	s := &sweepRuns{plan: plan}
	for i := range plan.Cells() {
		rewind()
		one := f.with(plan.Settings(i))
		sources, err := a.runSources(one, args)
		if err != nil {
			return nil, blameVaried(err, plan.Settings(i))
		}
		if variant := sources[0].scenario.Variant; variant != nil {
			return nil, fmt.Errorf("--vary: %s has spec.vary as well: choose one of its values, as with --set %s", args[0], variant[0])
		}
		if len(sources) > 1 {
			return nil, fmt.Errorf("--vary takes one scenario, and %s has %d", args[0], len(sources))
		}
		if i == 0 {
			s.seeds = sweepSeeds(sources[0], f.seeds)
		}
		if runs := len(s.seeds) * plan.Cells(); runs > maxSweepRuns {
			const text = "--vary: %d %s with %d seeds are %d runs: want at most %d"
			return nil, fmt.Errorf(text, plan.Cells(), []string{"values", "cells"}[len(plan)-1], len(s.seeds), runs, maxSweepRuns)
		}
		one.seeds = s.seeds
		jobs, err := one.jobs(sources)
		if err != nil {
			return nil, err
		}
		s.jobs = append(s.jobs, jobs...)
	}
	return s, nil
}

// with returns the flags of the runs in one cell.
func (f *runFlags) with(settings []string) *runFlags {
	one := *f
	for _, setting := range settings {
		switch name, value, _ := strings.Cut(setting, "="); {
		case isVersionSetting(name) && one.kubernetes.Set(value) == nil:
			// Manifests have a flag of their own for the nodes, which the command that repeats a run always has.
		case name != "nodes" || !f.hasManifests() || f.cluster != "" || one.nodes.Set(value) != nil:
			one.settings = append(slices.Clone(one.settings), setting)
		}
	}
	return &one
}

// sweepPlan reads --vary, and refuses the flags that contradict it.
func (f *runFlags) sweepPlan() (sweep.Plan, error) {
	plan, err := sweep.Parse(f.vary...)
	switch err = errors.Join(err, plan.CheckCurves()); {
	case err != nil:
		return nil, err
	case f.trace != "" || f.metrics != "" || len(f.explain) > 0:
		err = errors.New("--trace, --openmetrics and --explain are for one run: use --set with one of the values")
	case f.batch.shard.Of > 1:
		err = errors.New("--shard requires --part FILE, because a part of the runs gives no curves; see `fauxkube help shards`")
	case f.nodes > 0 && slices.ContainsFunc(plan, func(a sweep.Axis) bool { return a.Name == "nodes" }):
		err = errors.New("--nodes is given as well: give one of them")
	default:
		err = f.checkVaried(plan)
	}
	if err != nil {
		return plan, fmt.Errorf("--vary: %w", err)
	}
	return plan, nil
}

// checkVaried refuses flags that set what is varied.
func (l changes) checkVaried(plan sweep.Plan) error {
	for _, a := range plan {
		switch {
		case isVersionSetting(a.Name) && l.version() != "":
			return errors.New("the version is also given by another flag: give one of them")
		case slices.ContainsFunc(l.settings, func(s string) bool { return strings.HasPrefix(s, a.Name+"=") }):
			return fmt.Errorf("--set has %s as well: give one of them", a.Name)
		}
	}
	return nil
}

// blameVaried names --vary in the error of loading a scenario with the settings of a cell. err may be nil.
func blameVaried(err error, settings []string) error {
	hasVersion := false
	for _, setting := range settings {
		name, _, _ := strings.Cut(setting, "=")
		if refused := new(format.Error); errors.As(err, &refused) && (refused.Field == "--set "+name || refused.Field == "--set "+setting) {
			refused.Field = "--vary " + setting
			return err
		}
		hasVersion = hasVersion || isVersionSetting(name)
	}
	if err != nil && hasVersion {
		return errors.Join(err, fmt.Errorf("--vary: this is with %s", strings.Join(settings, " ")))
	}
	return err
}

// keepInput reads standard input if it is needed. After each call of rewind, it can be read again.
func (a *app) keepInput(needed bool) (rewind func(), err error) {
	if !needed {
		return func() {}, nil
	}
	data, err := format.ReadAll("standard input", a.in)
	return func() { a.in = bytes.NewReader(data) }, err
}

// sweepSeeds returns the seeds that the command line asks for, else those of the scenario, else enough for intervals.
func sweepSeeds(s source, asked seeds) (all []uint64) {
	if len(asked) > 0 || len(s.scenario.Spec.Seeds) > 0 {
		return seedsOf(s, asked)
	}
	for seed := range uint64(statistics.LeastForInterval) {
		all = append(all, seed+1)
	}
	return all
}

// executeSweep returns a report for each cell and seed, also for runs that broke down or never began. It returns nil if none began.
func executeSweep(ctx context.Context, a *app, f *runFlags, s *sweepRuns) (runs [][]*reports.Report, notes []reports.Note, err error) {
	ended := make([]*reports.Report, len(s.jobs))
	var broken []error
	notes, err = a.executeAll(ctx, f.batch.options(), s.jobs, func(i int, r *reports.Report, err error) error {
		ended[i], broken = r, append(broken, err)
		return nil
	})
	if errors.Is(err, context.Cause(ctx)) {
		err = nil // The reports say so.
	}
	if err != nil && len(ran(ended)) == 0 {
		return nil, nil, err
	}
	for i, r := range ended {
		if r == nil {
			ended[i] = didNotRun(s.jobs[i:i+1], cmp.Or(context.Cause(ctx), errAborted))[0]
		}
	}
	return slices.Collect(slices.Chunk(ended, len(s.seeds))), notes, errors.Join(append(broken, err)...)
}

// named returns the runs for files of CSV. The name of their scenario has the cell too.
func (s *sweepRuns) named(runs [][]*reports.Report) (all []*reports.Report) {
	for i, ofValue := range runs {
		for _, r := range ofValue {
			named := *r
			named.Scenario.Name += " " + s.plan.CellName(i)
			all = append(all, &named)
		}
	}
	return all
}
