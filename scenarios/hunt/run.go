package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/sim"
)

// Run does a whole hunt: a run without faults, the trials, and the shrinking and explaining of what they find.
//
// What the hunt finds is no error; see Outcome.Failed. The outcome is never nil. With an error, it contains what was found until then.
// The error is the cause of ctx if that has ended, and a *batch.Bug if something panicked outside of a trial.
func Run(ctx context.Context, s *scenarios.Scenario, o Options) (*Outcome, error) {
	if o.Runner == nil {
		o.Runner = trials.Here{}
	}
	if o.Progress == nil {
		o.Progress = func(Phase, *Outcome) {}
	}
	if o.Found == nil {
		o.Found = func(*Found) {}
	}
	s = planning.WithoutHistory(s)
	out := &Outcome{Scenario: s.Metadata.Name, file: s.File, options: o}
	if o.Folder != "" {
		out.folder = &folder{path: o.Folder, scenario: out.Scenario, origin: o.Origin}
		if out.err = out.folder.create(o.Fresh); out.err != nil {
			return out, out.err
		}
	}
	label := batch.Label{Run: "a hunt in " + out.Scenario, Repeat: o.Commands.Hunt}
	_, out.err = batch.Guard(label, func(watch func(*sim.Simulation)) (struct{}, error) { return struct{}{}, out.run(ctx, s, watch) })
	if ctx.Err() != nil {
		out.err = context.Cause(ctx)
	}
	if o.Split.Sharding() {
		return out, out.err
	}
	out.nameUnexplained()
	unplaced := out.setPlaces(s)
	return out, errors.Join(out.err, unplaced, out.writePage())
}

// run is the order of a hunt.
func (o *Outcome) run(ctx context.Context, s *scenarios.Scenario, watch func(*sim.Simulation)) error {
	ground, err := o.survey(batch.InStage(ctx, "the run without faults"), s, watch)
	if ground == nil {
		return err
	}
	watch(nil)
	bare := ground.Scenario
	if o.folder != nil {
		if err := o.folder.keepCluster(ground); err != nil {
			return err
		}
	}
	ground.Plant(s.Spec.Bugs)
	if err := o.resume(ground); err != nil {
		return err
	}
	defer o.Hunt.journal.Close() // Each record has been written when it was appended.
	if ground.Controllers != nil && o.folder != nil && !o.options.Split.Sharding() {
		folder, err := os.MkdirTemp("", "fauxkube-recordings-")
		if err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(folder) }() // What stays does no harm.
		o.Hunt.recordings = folder
	}
	o.options.Progress(Resumed, o)
	err = o.search(ctx, bare)
	if o.options.Split.Sharding() {
		return errors.Join(err, o.Hunt.Err)
	}
	o.collect()
	err = cmp.Or(err, o.renumber())
	if err == nil && o.Hunt.Err == nil && o.Hunt.Tried == 0 && !o.stopsEarly() {
		return o.whyNoTrials()
	}
	o.options.Progress(Tried, o)
	if err := errors.Join(err, o.Hunt.Err); err != nil {
		return err
	}
	if err := o.checkIdle(ctx); err != nil {
		return err
	}
	return o.explain(ctx)
}

// survey runs the scenario without faults. It returns nil if there is nothing to hunt for.
func (o *Outcome) survey(ctx context.Context, s *scenarios.Scenario, watch func(*sim.Simulation)) (*plans.Ground, error) {
	bare, seed := *s, uint64(1)
	bare.Spec.Bugs = nil // What is planted may show without a fault, and must be found all the same.
	if len(s.Spec.Seeds) > 0 {
		seed = s.Spec.Seeds[0]
	}
	if err := refuseBugsOfModels(s.Spec.Bugs); err != nil {
		return nil, err
	}
	options := scenarios.Options{
		Seed: seed, Repeat: o.options.Commands.Run, SecondRun: true, NoExperiments: o.options.NoExperiments, ExactRules: true,
	}
	ground, report, err := plans.SurveyWith(ctx, &bare, options, watch)
	if err != nil || ctx.Err() != nil {
		return nil, err
	}
	if o.Survey, o.Notes = report, report.AllNotes(); !report.Held() {
		watch(nil)
		if !o.options.Split.Sharding() {
			scenarios.TraceCauses(ctx, compose.Embed(&bare), options, report)
		}
		o.addSurveyFindings(s)
		if o.options.Split.OfOtherBuild() && o.options.Split.Has(batchName(s)) { // It held there, and the parts may have findings.
			return ground, nil
		}
		return nil, nil
	}
	if only := s.Spec.Hunt.Faults; ground.Controllers == nil &&
		slices.ContainsFunc(only, func(k string) bool { return k == plans.AllOfControllers || plans.IsOfController(k) }) {
		return nil, fmt.Errorf("%s: --faults or spec.hunt.faults names faults of a real controller, but none runs in this scenario; --program IMAGE=FILE adds one", o.Scenario)
	}
	if err := ground.Fits(o.options.Budget); err != nil {
		return nil, fmt.Errorf("--budget: %s: %w", o.Scenario, err)
	}
	return ground, nil
}

// resume begins the hunt with the results in the folder's journal.
func (o *Outcome) resume(g *plans.Ground) (err error) {
	h := New(g, o.options)
	if err := h.openParts(g); err != nil {
		return err
	}
	if o.folder != nil && !o.options.Split.Sharding() && !o.options.Split.OfOtherBuild() {
		if h.journal, err = o.folder.openJournal(identity(g, o.options), o.options.Fresh); err != nil {
			return err
		}
		if err := h.resume(h.journal.Resumed); err != nil {
			return errors.Join(fmt.Errorf("%s: %w; --fresh begins anew", o.folder.journalPath(), err), h.journal.Close())
		}
		if h.journal.Replaced != nil {
			o.Earlier = earlierOf(h.journal.Replaced)
		}
	}
	o.Hunt, o.Resumed = h, h.Tried
	return nil
}

// search does the drill and the trials, and announces their findings.
func (o *Outcome) search(ctx context.Context, bare *scenarios.Scenario) error {
	if err := o.drill(ctx, bare); err != nil {
		return err
	}
	for _, f := range o.Findings {
		if f.fails() {
			o.options.Found(f)
		}
	}
	return o.try(ctx)
}

// try runs trials until no seed is left or the time is up.
func (o *Outcome) try(ctx context.Context) error {
	if o.options.Split.OfOtherBuild() {
		return o.takeParts(ctx)
	}
	now := time.Now //sim:allow clock the time limit of a hunt is on the host, and no trial depends on it
	h, began := o.Hunt, now()
	countSeeds := h.beginSeeds(ctx)
	next := func() *trials.Trial {
		switch h.Err = cmp.Or(h.Err, o.announce()); { // Results also come from the journal and from parts.
		case h.Err != nil, o.stopsEarly():
			return nil
		case h.options.For > 0 && now().Sub(began) > h.options.For:
			return h.FollowUp()
		}
		return h.nextReady()
	}
	runner := o.options.Runner
	if o.options.FailFast {
		runner = inOrder{runner, h}
	}
	return runner.Run(ctx, func() *trials.Trial { return h.notInParts(ctx, next) }, func(t *trials.Trial, r *trials.Result) {
		h.Done(t, r)
		h.addToPart(t, r)
		h.Err = cmp.Or(h.Err, o.announce())
		o.Took = now().Sub(began)
		countSeeds()
		o.options.Progress(Trying, o)
	})
}

func (o *Outcome) whyNoTrials() error {
	if o.options.Shards > 1 && len(o.options.Seeds) > 0 {
		return fmt.Errorf("%s: there is no seed to try: --shard %d/%d has none of them", o.Scenario, o.options.Shard, o.options.Shards)
	}
	return fmt.Errorf("%s: nothing was tried: --for %v is too short", o.Scenario, o.options.For)
}

// checkIdle sets Idle if no fault took place, or if a planted bug never had an effect.
func (o *Outcome) checkIdle(ctx context.Context) error {
	if o.stopsEarly() {
		return nil
	}
	if o.Idle = o.Hunt.Idle(); o.Idle != nil {
		return nil
	}
	bugs, compared, err := o.Hunt.WithoutEffect(ctx, o.options.Runner)
	if len(bugs) > 0 {
		o.Idle = fmt.Errorf("the planted bug %s was never reached: %d runs are exactly the same without it. Hunt in a scenario with what the bug is about (fauxkube list bugs)",
			strings.Join(bugs, ", "), compared)
	}
	return err
}
