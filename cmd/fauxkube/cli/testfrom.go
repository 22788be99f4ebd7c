package cli

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/listing"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// oldSuite is the version of a suite that --from names.
type oldSuite struct {
	baseline.OldVersion
	suite *suite
	// pairs has the scenarios of both versions, by their present names and files.
	pairs map[scenarioKey]*scenarioPair
}

type scenarioKey struct{ name, file string }

func keyOfRun(r *reports.Report) scenarioKey { return scenarioKey{r.Scenario.Name, r.Scenario.File} }

// scenarioPair is a scenario in both versions.
type scenarioPair struct {
	present, old source
	// presentInputs and oldInputs are results of inputsOfSource.
	presentInputs, oldInputs string
	// oldRuns has the runs of the old version by their seeds.
	oldRuns map[uint64]*reports.Report
}

// inputsOfSource returns a hash of a scenario and the files that it reads. It does not depend on the folder that they are in.
func inputsOfSource(s source) string { return inputsOf([]job{{source: s}}) }

// checkFrom refuses the flags that do not go with --from.
func (f *testFlags) checkFrom(a *app) error {
	switch {
	case !a.command.Flags().Changed("from"):
		return nil
	case f.baseline != "":
		return errors.New("--from does not go with --baseline: give one version to compare with")
	case a.split != nil:
		return errors.New("--from does not go with --part or --on: use --shard alone, or --baseline")
	}
	return nil
}

// openOld loads the old version of the chosen scenarios, if there is one. The caller must close the flag.
func (s *suite) openOld(args []string, chosen []source, wanted *regexp.Regexp) error {
	var origins []string
	for _, argument := range args {
		if isNotOfLibrary(argument) {
			origins = append(origins, filepath.Clean(strings.TrimSuffix(argument, "...")))
		}
	}
	from := &s.flags.from
	if err := from.open(s.app, origins); err != nil || from.version == nil {
		return err
	}
	s.old = &oldSuite{OldVersion: baseline.OldVersion{Name: from.name}, suite: s, pairs: map[scenarioKey]*scenarioPair{}}
	for _, left := range s.old.match(chosen, s.old.loadAll(args, origins)) {
		if name := left.scenario.Title(); wanted.MatchString(name) {
			s.old.Deleted = append(s.old.Deleted, name)
		}
	}
	if len(s.old.pairs) < len(chosen) {
		s.old.match(chosen, s.old.loadRemoved(origins))
	}
	return nil
}

// loadRemoved loads the scenarios whose files the change removes outside of some paths, since it may have moved them there.
func (o *oldSuite) loadRemoved(origins []string) (all []source) {
	from := &o.suite.flags.from
	for _, e := range from.edits {
		isInside := func(origin string) bool {
			below, err := filepath.Rel(listing.Absolute(origin), listing.Absolute(e.Path))
			return err == nil && filepath.IsLocal(below)
		}
		if e.Present != nil || !listing.IsScenario(e.Old) || slices.ContainsFunc(origins, isInside) {
			continue
		}
		if some, err := o.load(from.version, listing.Explicit(from.version.Path(e.Path))); err == nil { // The scenario then counts as new.
			all = append(all, some...)
		}
	}
	return all
}

func isNotOfLibrary(argument string) bool { return !slices.Contains(library.Names(), argument) }

// loadAll loads the old version of the arguments, and records the files that it cannot read. origins are the paths among them.
func (o *oldSuite) loadAll(args, origins []string) (all []source) {
	v := o.suite.flags.from.version
	found := listing.Files{Scenarios: slices.DeleteFunc(slices.Clone(args), isNotOfLibrary)}
	if len(args) == 0 {
		found.Scenarios = []string{""} // The cluster of --cluster.
	}
	for _, origin := range origins {
		if _, err := os.Stat(v.Path(origin)); err != nil {
			continue
		}
		if err := found.Add(listing.Explicit(v.Path(origin))); err != nil {
			o.addUnreadable(origin, err)
		}
	}
	for _, file := range found.Scenarios {
		if some, err := o.load(v, file); err != nil {
			o.addUnreadable(file, err)
		} else {
			all = append(all, some...)
		}
	}
	return all
}

// addUnreadable leaves the folder of the old version out of the paths, since it may be temporary.
func (o *oldSuite) addUnreadable(file string, err error) {
	short := strings.NewReplacer(o.suite.flags.from.version.Folders()[0]+string(filepath.Separator), "")
	first, _, _ := strings.Cut(err.Error(), "\n")
	o.Unreadable = append(o.Unreadable, baseline.Unreadable{File: short.Replace(file), Why: short.Replace(first)})
}

// load loads a file of a version. The open folders and the files of flags are those of that version too.
func (o *oldSuite) load(v *revision.Version, file string) ([]source, error) {
	a, flags := o.suite.app, o.suite.flags.changes
	for _, path := range []*string{&flags.cluster, &flags.instanceTypes, &flags.costTable} {
		if _, err := os.Stat(v.Path(*path)); *path != "" && err == nil && !v.Same(*path) {
			*path = v.Path(*path)
		}
	}
	open := a.folders
	defer func() { a.folders = open }()
	a.folders = slices.Clone(open)
	for _, folder := range append([]string{"."}, open...) {
		if old := v.Path(folder); old != folder {
			a.folders = append(a.folders, old)
		}
	}
	return a.load(file, flags)
}

// match pairs scenarios by their names and files, then by their names, by their files, and by their specs. It returns the old ones
// that are left.
func (o *oldSuite) match(present, old []source) []source {
	v := o.suite.flags.from.version
	sameName := func(a, b *scenarios.Scenario) bool { return a.Title() == b.Title() }
	sameFile := func(a, b *scenarios.Scenario) bool {
		return v.Path(a.File) == b.File && slices.Equal(a.Variant, b.Variant)
	}
	sameBoth := func(a, b *scenarios.Scenario) bool { return sameName(a, b) && sameFile(a, b) }
	for _, same := range []func(a, b *scenarios.Scenario) bool{sameBoth, sameName, sameFile, (*scenarios.Scenario).HasSameSpec} {
		for _, s := range present {
			key := scenarioKey{s.scenario.Title(), s.scenario.File}
			i := slices.IndexFunc(old, func(other source) bool { return same(s.scenario, other.scenario) })
			if i < 0 || o.pairs[key] != nil {
				continue
			}
			o.pairs[key] = &scenarioPair{
				present: s, old: old[i], presentInputs: inputsOfSource(s), oldInputs: inputsOfSource(old[i]),
				oldRuns: map[uint64]*reports.Report{},
			}
			adoptStepIDs(old[i].scenario, s.scenario)
			old = slices.Delete(old, i, i+1)
		}
	}
	return old
}

// adoptStepIDs gives edited steps without a name their present IDs. An ID is derived from the content, so their figures would seem to
// be gone. Steps are paired by their order, and only if both versions have equally many that the other lacks.
func adoptStepIDs(earlier, later *scenarios.Scenario) {
	old, _ := earlier.ExpandSteps(steps.Kinds()) // Both were checked when they were loaded.
	present, _ := later.ExpandSteps(steps.Kinds())
	repeats := func(s format.Step) bool { return s.ForEach != nil }
	if slices.ContainsFunc(earlier.Spec.Steps, repeats) || len(old) != len(earlier.Spec.Steps) {
		return // The steps that run are not those of the file.
	}
	onlyIn := func(these, others []format.Step) (found []int) {
		for i, step := range these {
			if step.Name == "" && !slices.ContainsFunc(others, func(other format.Step) bool { return other.ID == step.ID }) {
				found = append(found, i)
			}
		}
		return found
	}
	if gone, added := onlyIn(old, present), onlyIn(present, old); len(gone) == len(added) {
		for n, i := range gone {
			earlier.Spec.Steps[i].Name = present[added[n]].ID
		}
	}
}

// confirm is baseline.Confirm for the old version.
func (o *oldSuite) confirm(ctx context.Context, runs []*reports.Report, more baseline.Runner) (*baseline.Result, []*reports.Report) {
	stopped := o.suite.stopped
	o.Runs = func(later []*reports.Report) ([]*reports.Report, error) {
		if stopped == nil {
			stopped = o.runMissing(ctx, later)
		}
		if stopped != nil && ctx.Err() != nil {
			o.suite.flags.batch.complete = false // The journal stays, so that the present version need not run again.
		}
		return o.counterparts(later), stopped
	}
	return o.Confirm(runs, float64(o.suite.flags.threshold), more)
}

// runMissing runs the old version with the seeds of later runs. A scenario with equal inputs does not run again.
func (o *oldSuite) runMissing(ctx context.Context, later []*reports.Report) error {
	var jobs []job
	var like []*reports.Report
	for _, r := range later {
		switch p := o.pairs[keyOfRun(r)]; {
		case p == nil || p.oldRuns[r.Seed] != nil:
		case p.oldInputs == p.presentInputs:
			p.oldRuns[r.Seed] = r
		default:
			jobs, like = append(jobs, o.suite.flags.job(p.old, r.Seed)), append(like, r)
		}
	}
	ended, err := o.run(ctx, jobs, like)
	for _, r := range ended {
		o.pairs[keyOfRun(r)].oldRuns[r.Seed] = r
	}
	return err
}

func (o *oldSuite) counterparts(later []*reports.Report) (all []*reports.Report) {
	for _, r := range later {
		if p := o.pairs[keyOfRun(r)]; p != nil && p.oldRuns[r.Seed] != nil {
			all = append(all, p.oldRuns[r.Seed])
		}
	}
	return all
}

// run runs jobs of another version. Each report gets the name and the file of the present run in like. After an error, there are none.
func (o *oldSuite) run(ctx context.Context, jobs []job, like []*reports.Report) ([]*reports.Report, error) {
	if len(jobs) == 0 {
		return nil, nil
	}
	s := o.suite
	s.app.programs.requireInSuite(slices.Concat(s.jobs, jobs))
	ended := make([]*reports.Report, len(jobs))
	_, err := s.app.runBatch(ctx, batch.Options{Jobs: int(s.flags.batch.jobs)}, jobs, func(i int, r *reports.Report, _ error) error {
		r.Scenario.Name, r.Scenario.File = like[i].Scenario.Name, like[i].Scenario.File
		if ended[i] = r; len(s.levels) > 0 { // The report of a run that broke down says so.
			ended[i] = new(project.Leveling).Report(s.levels, r)
		}
		return nil
	})
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		return nil, err
	}
	return ended, nil
}
