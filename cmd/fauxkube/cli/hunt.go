package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// huntFlags are the flags of hunt.
type huntFlags struct {
	runFlags
	seeds   seeds
	lasts   duration
	jobs    count
	shard   batch.Shard
	out     string
	budget  string
	accept  string
	bugs    []string
	only    []string
	ignore  []string
	faults  []string
	fresh   bool
	stories uint

	failFast   bool
	inevitable bool
}

// defaultHuntSeeds is how many seeds are tried unless flags say otherwise.
const defaultHuntSeeds = 200

func (a *app) huntCommand() *cobra.Command {
	f := &huntFlags{}
	c := &cobra.Command{
		Use:   "hunt (SCENARIO... | -f MANIFEST... | -k FOLDER | --chart FOLDER)",
		Short: "Find faults that break a scenario or your manifests, and shrink each failure",
		Long: `Run a scenario, or your manifests, many times. Each seed adds a plan of faults (crashes, partitions, slow disks,
lost leaders) and operations (roll-outs, drains, scaling). After all faults have ended, every object must reach its
desired state and stay there. Most plans build on the runs that came closest to a failure. The others are random.

Failures are grouped, shrunk and explained. For each finding, the folder of --out gets a scenario that reproduces it
(.yaml). A finding that fails the hunt also gets the story of what led to it (.md, .html). --verbose adds the times
to recover and the rare states reached.

The fault limit (--budget) says how many simultaneous failures must be survived: by default one node, and a minority of
the control plane's hosts. One random plan in ten exceeds the fault limit. What such a plan breaks is reported, but does
not fail the hunt. Late watches, stale caches and restarts of schedulers and controller managers are drawn with any
fault limit, unless the scenario excludes them in spec.hunt.without.

If a real controller runs, half of the seeds aim one fault each at its writes and watches, and the end state must be
that of the run without faults.

With -f, the hunt begins with the trials of fauxkube drill, and at least half of its faults hit nodes, pods and volumes.

There can be more runs than seeds. A plan that exceeds the fault limit and fails is tried again in parts that are within
the limit. An operation that fails is tried again without faults, and must then succeed.

To resume an interrupted hunt, run the same command again. --fresh starts over.

Exit status: 0 nothing broke within the fault limit; 1 something did, or the scenario fails without any fault;
2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube hunt quickstart
  fauxkube hunt -f app.yaml --nodes 6 --for 30m
  fauxkube hunt quickstart --plant replicaset/creates-twice
  fauxkube hunt my-scenario.yaml --seeds 1-5000 --budget nodes=2 --shard 2/8 --part 2.part`,
		ValidArgsFunction: completeScenarios,
		RunE:              func(c *cobra.Command, args []string) error { return a.hunt(c.Context(), f, args) },
	}
	flags := c.Flags()
	f.addManifests(flags)
	f.addNamespace(flags)
	flags.Var((*seedCount)(&f.seeds), "seeds", fmt.Sprintf("`SEEDS` to try, such as 1-20 or 5,7-9 (default 1-%d)", defaultHuntSeeds))
	flags.Var(&f.lasts, "for", "hunt for this much real `TIME` instead of a number of seeds")
	addShard(flags, &f.jobs, &f.shard)
	flags.Lookup("shard").Value = stringFlag{&f.shard}
	flags.StringVar(&f.out, "out", "fauxkube-hunt", "`FOLDER` for the scenarios and stories of the findings")
	flags.StringVar(&f.budget, "budget", "",
		"fault limit: how many simultaneous failures must be survived, as `nodes=N,hosts=N,zones=N`; hosts are those of the control plane")
	flags.StringSliceVar(&f.bugs, "plant", nil, "known `BUGS` of Kubernetes or etcd to put into the simulation; see list bugs")
	flags.StringSliceVar(&f.only, "only", nil, "`KINDS` of findings to look for: promise, expectation, step, unsettled, undecided, livelock, crash, controller, outage")
	flags.StringVar(&f.accept, "accept", "", "`FILE` with known weaknesses, as for drill, which are shown but do not fail the hunt")
	flags.StringSliceVar(&f.faults, "faults", nil, "the only `KINDS` of faults and operations to add, such as \"node crash\"; controller stands for all faults of real controllers")
	flags.StringArrayVar(&f.ignore, "ignore", nil, "`NAME` of an expectation, a step, an operation such as drain, or a known bug of Kubernetes that may fail; can be repeated")
	flags.UintVar(&f.stories, "stories", 10, "`NUMBER` of findings to shrink and explain; the others are written without shrinking")
	flags.BoolVar(&f.inevitable, "inevitable", false, "add to each story when its failure became inevitable; takes up to 240 runs for each")
	addNoExperiments(flags, &f.noExperiments)
	flags.BoolVar(&f.fresh, "fresh", false, "forget what an earlier hunt in --out has tried")
	flags.BoolVar(&f.failFast, "fail-fast", false, "stop at the first finding that fails the hunt")
	c.MarkFlagsMutuallyExclusive("seeds", "for")
	return c
}

// options turns the flags into those of a hunt.
func (f *huntFlags) options() (hunt.Options, error) {
	o := hunt.Options{
		Shard: uint64(f.shard.Number), Shards: uint64(f.shard.Of), Application: f.hasManifests(),
		For: time.Duration(f.lasts), Stories: int(f.stories), Folder: filepath.Clean(f.out), Fresh: f.fresh, FailFast: f.failFast,
		Inevitable: f.inevitable, NoExperiments: f.noExperiments,
	}
	if o.Shards > 0 { // Shards on one machine must not replace each other's findings.
		o.Folder = filepath.Join(f.out, fmt.Sprintf("shard-%d-of-%d", o.Shard, o.Shards))
	}
	if f.budget != "" {
		budget, err := hunt.ParseBudget(f.budget)
		if err != nil {
			return o, fmt.Errorf("--budget: %w", err)
		}
		o.Budget = &budget
	}
	for _, name := range f.only {
		class, err := findings.ParseClass(name)
		if err != nil {
			return o, fmt.Errorf("--only: %w", err)
		}
		o.Only = append(o.Only, class)
	}
	o.Seeds = format.Seeds(f.seeds)
	if len(o.Seeds) == 0 && f.lasts == 0 {
		for seed := range uint64(defaultHuntSeeds) {
			o.Seeds = append(o.Seeds, seed+1)
		}
	}
	return o, nil
}

// hunt is the verb. It writes the files of its flags however the hunts end.
func (a *app) hunt(ctx context.Context, f *huntFlags, args []string) error {
	if err := a.outputs.Claim(a.outputOf("--out", f.out)); err != nil {
		return err
	}
	if a.split.Sharding() {
		return huntShard(ctx, a, f, args)
	}
	out, err := openResult(a)
	if err != nil {
		return err
	}
	defer out.discard()
	summary := a.newSummary()
	outcomes, err := huntAll(ctx, a, f, args, summary)
	if ctx.Err() != nil {
		err = errInterrupted
	}
	if err != nil && len(outcomes) == 0 {
		return out.saveError(summary, err)
	}
	s := hunt.SheetOf(outcomes)
	wording.AddNotes(s, summary.Notes...)
	return cmp.Or(errors.Join(err, out.write(result{sheet: s, summary: summary}.endedBy(err))), verdictError(summary))
}

// huntShard runs a shard of the hunts. Its folder only passes an imported cluster to the workers.
func huntShard(ctx context.Context, a *app, f *huntFlags, args []string) (err error) {
	if f.out, err = os.MkdirTemp("", "fauxkube-hunt-"); err != nil {
		return err
	}
	_, err = huntAll(ctx, a, f, args, a.newSummary())
	return errors.Join(err, os.RemoveAll(f.out))
}

// huntAll hunts in each scenario, and adds the outcomes to a summary.
func huntAll(ctx context.Context, a *app, f *huntFlags, args []string, summary *reports.Summary) (outcomes []*hunt.Outcome, err error) {
	o, err := f.options()
	if err != nil {
		return nil, err
	}
	o.Application = o.Application || f.cluster != "" && len(args) == 0
	if o.Accept, err = readAccepted(f.accept); err != nil {
		return nil, err
	}
	sources, err := huntSources(a, f, args, summary)
	if err != nil {
		return nil, err
	}
	if err := checkHuntNames(sources, o.Folder); err != nil {
		return nil, err
	}
	if err := claimHuntFiles(a, sources, o.Folder); err != nil {
		return nil, err
	}
	if err := beginHunts(a, sources, o); err != nil {
		return nil, err
	}
	workerArgs, remove, err := shareInputs()
	if err != nil {
		return nil, err
	}
	defer remove()
	workers := newHuntWorkers(append(workerArgs, a.programWords()...))
	defer workers.Close()
	o.Runner, o.Split = hunt.Parallel{Size: int(f.jobs), Do: workers.Do}, a.split
	for i, s := range sources {
		ctx := ctx
		if len(sources) > 1 {
			ctx = batch.InStage(ctx, fmt.Sprintf("%s (%d of %d)", s.scenario.Metadata.Name, i+1, len(sources)))
		}
		if o.Origin, o.Commands = s.origin(o.Folder), f.commands(s); !a.split.Sharding() {
			o.Progress, o.Found = warnOfIdleOperator(a.err, noteFindings(a.progress)), printFound(a.err, s.scenario.Metadata.Name)
		}
		outcome, err := hunt.Run(ctx, s.scenario, o)
		summary.Tallies = append(summary.Tallies, outcome.Tally())
		if err == nil || outcome.Hunt != nil {
			outcomes = append(outcomes, outcome)
		}
		if err != nil || f.failFast && outcome.Failed() {
			return outcomes, err
		}
	}
	return outcomes, nil
}

// beginHunts is beginSplit for hunts. It checks --out first, because beginSplit may wait for the shards all night.
func beginHunts(a *app, sources []source, o hunt.Options) error {
	if a.split == nil {
		return nil
	}
	for _, s := range sources {
		o.Origin = s.origin(o.Folder)
		if err := hunt.CheckFolder(s.scenario, o); err != nil {
			return err
		}
	}
	return a.beginSplit(jobsOf(sources))
}

func huntSources(a *app, f *huntFlags, args []string, summary *reports.Summary) ([]source, error) {
	var sources []source
	var err error
	switch {
	case f.hasManifests() && len(args) > 0:
		return nil, f.bothError(args[0])
	case f.hasManifests():
		f.inline = true
		sources, err = a.manifestSource(&f.runFlags)
	case len(args) == 0 && f.cluster != "":
		sources, err = a.clusterSource(&f.runFlags, 0)
	case len(args) == 0:
		return nil, errors.New("hunt requires a SCENARIO or -f MANIFEST; see `fauxkube hunt --help`")
	default:
		if err := f.onlyWithManifests(); err != nil {
			return nil, err
		}
		sources, summary.Notes, err = a.loadAll(args, f.changes)
	}
	for _, s := range sources {
		s.scenario.Spec.Bugs = append(s.scenario.Spec.Bugs, f.bugs...)
		s.scenario.Spec.Hunt.Ignore = append(s.scenario.Spec.Hunt.Ignore, f.ignore...)
		if len(f.faults) > 0 {
			s.scenario.Spec.Hunt.Faults = f.faults
		}
		err = errors.Join(err, planning.Check(s.scenario))
	}
	return sources, err
}

// checkHuntNames refuses scenarios that would write to the same files.
func checkHuntNames(sources []source, folder string) error {
	origins := map[string]string{}
	for _, s := range sources {
		name := s.scenario.Metadata.Name
		if other, taken := origins[name]; taken {
			return fmt.Errorf("two scenarios are called %s, from %s and from %s: hunt in one after the other, each with an --out of its own", name, other, s.origin(folder))
		}
		origins[name] = s.origin(folder)
	}
	return nil
}

// warnOfIdleOperator says before the trials that they will show little.
func warnOfIdleOperator(w io.Writer, progress func(hunt.Phase, *hunt.Outcome)) func(hunt.Phase, *hunt.Outcome) {
	return func(phase hunt.Phase, o *hunt.Outcome) {
		progress(phase, o)
		for _, n := range o.Notes {
			if phase == hunt.Resumed && n.Code == "operator-idle" {
				fmt.Fprintln(w, layout.OneLine("warning: "+n.Message))
			}
		}
	}
}
