package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// huntFlags are the flags of hunt.
type huntFlags struct {
	runFlags
	seeds   seeds
	lasts   duration
	jobs    count
	shard   string
	out     string
	budget  string
	bugs    []string
	only    []string
	ignore  []string
	fresh   bool
	stories uint
	html    string
}

// defaultHuntSeeds is how many seeds are tried unless flags say otherwise.
const defaultHuntSeeds = 200

func (a *app) huntCommand() *cobra.Command {
	f := &huntFlags{}
	c := &cobra.Command{
		Use:   "hunt (SCENARIO... | -f MANIFEST...)",
		Short: "Find faults that break a scenario or your manifests, and the smallest scenario that shows it",
		Long: `Run a scenario, or your manifests, again and again. Each seed draws its own faults (crashes, partitions, slow disks, lost
leaders) and operations (roll-outs, drains, scaling). Then all faults end, and everything must become as desired and stay so.

What breaks is grouped, made as small as possible, and explained. For each finding, --out gets a scenario that fails on its own
(.yaml), and the story of what led to it (.md, .html).

The budget says what must be survived: by default the loss of one node, and of a minority of the control plane's hosts, at a time. One
plan in ten goes beyond it. What that breaks is reported, but is no failure. Late watches, stale caches and restarts of schedulers
and controller managers are always drawn, unless the scenario's spec.hunt.without names them.

There are more runs than seeds. A plan that reaches a rare state first is tried again with other timings, and one that fails beyond the
budget is tried again in parts that fit it.

An interrupted hunt goes on where it was when the same command is given again; --fresh begins anew.

Exit status: 0 nothing broke within the budget; 1 something did, or the scenario fails without any fault; 2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube hunt quickstart
  fauxkube hunt -f app.yaml --nodes 6 --for 30m
  fauxkube hunt quickstart --plant replicaset/creates-twice
  fauxkube hunt my-scenario.yaml --seeds 5000 --shard 2/8 --budget nodes=2`,
		ValidArgsFunction: completeScenarios,
		RunE:              func(c *cobra.Command, args []string) error { return a.hunt(c.Context(), f, args) },
	}
	flags := c.Flags()
	f.addManifests(flags)
	f.addNamespace(flags)
	flags.Var((*seedCount)(&f.seeds), "seeds", fmt.Sprintf("`NUMBER` of seeds, or a set such as 5,7-9 (default %d)", defaultHuntSeeds))
	flags.Var(&f.lasts, "for", "host `TIME` to hunt for, in place of a number of seeds")
	flags.Var(&f.jobs, "jobs", "`NUMBER` of runs side by side (default: the processors)")
	flags.StringVar(&f.shard, "shard", "", "`I/N`: the I-th of N shares of the seeds, for several machines")
	flags.StringVar(&f.out, "out", "fauxkube-hunt", "`FOLDER` for what is found")
	flags.StringVar(&f.html, "html", "", "also write the page of the hunt to `FILE`")
	flags.StringVar(&f.budget, "budget", "", "what must be survived at a time: `nodes=N,hosts=N,zones=N`")
	flags.StringSliceVar(&f.bugs, "plant", nil, "`BUG`s of Kubernetes to bring back, to see them found; see list bugs")
	flags.StringSliceVar(&f.only, "only", nil, "`KINDS` of findings to look for: promise, expectation, step, unsettled, undecided, livelock, crash")
	flags.StringArrayVar(&f.ignore, "ignore", nil, "`NAME` of an expectation, a step or a known bug of Kubernetes that may fail; may be given again")
	flags.UintVar(&f.stories, "stories", 10, "`NUMBER` of findings to shrink and explain; the others are written as they ran")
	flags.BoolVar(&f.fresh, "fresh", false, "forget what an earlier hunt in --out has tried")
	c.MarkFlagsMutuallyExclusive("seeds", "for")
	return c
}

// options turns the flags into those of a hunt.
func (f *huntFlags) options() (o hunt.Options, err error) {
	if f.budget != "" {
		budget, err := hunt.ParseBudget(f.budget)
		if err != nil {
			return o, fmt.Errorf("--budget: %w", err)
		}
		o.Budget = &budget
	}
	if f.shard != "" {
		if o.Shard, o.Shards, err = parseShard(f.shard); err != nil {
			return o, err
		}
	}
	for _, name := range f.only {
		class, err := hunt.ParseClass(name)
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

func parseShard(text string) (shard, shards uint64, err error) {
	i, n, _ := strings.Cut(text, "/")
	shard, err = strconv.ParseUint(i, 10, 31)
	if err == nil {
		shards, err = strconv.ParseUint(n, 10, 31)
	}
	if err != nil || shard < 1 || shard > shards {
		return 0, 0, fmt.Errorf("--shard: %q: want I/N with I from 1 to N, e.g. 2/8", text)
	}
	return shard, shards, nil
}

func (a *app) hunt(ctx context.Context, f *huntFlags, args []string) error {
	o, err := f.options()
	if err != nil {
		return err
	}
	sources, err := a.huntSources(f, args)
	if err != nil {
		return err
	}
	if f.html != "" && len(sources) > 1 {
		return errors.New("--html takes the page of one scenario; --out gets a page for each")
	}
	html, err := a.create("--html", f.html)
	if err != nil {
		return err
	}
	defer html.discard()
	if o.Shards > 0 { // Shards on one machine must not replace each other's findings.
		f.out = filepath.Join(f.out, fmt.Sprintf("shard-%d-of-%d", o.Shard, o.Shards))
	}
	if err := os.MkdirAll(f.out, 0o777); err != nil {
		return fmt.Errorf("--out: %s cannot be created: %w", f.out, reason(err))
	}
	folders, err := huntFolders(f.out, sources)
	if err != nil {
		return err
	}
	workers := newHuntWorkers(int(f.jobs))
	defer workers.close()
	failed := false
	for i, s := range sources {
		err := a.huntOne(ctx, &huntReport{app: a, flags: f, source: s, folder: folders[i], workers: workers, html: html}, o)
		if ctx.Err() != nil {
			return errInterrupted
		}
		if err != nil && !errors.Is(err, errFailed) {
			return err
		}
		failed = failed || err != nil
	}
	if failed {
		return errFailed
	}
	return nil
}

func (a *app) huntSources(f *huntFlags, args []string) ([]source, error) {
	var sources []source
	var err error
	switch {
	case len(f.manifests) > 0 && len(args) > 0:
		return nil, fmt.Errorf("both a scenario (%s) and -f (%s): give one of them", args[0], f.manifests[0])
	case len(f.manifests) > 0:
		f.inline = true
		sources, err = a.manifestSource(&f.runFlags)
	case len(args) == 0:
		return nil, errors.New("hunt requires a SCENARIO or -f MANIFEST; see `fauxkube hunt --help`")
	default:
		if err := f.onlyWithManifests(); err != nil {
			return nil, err
		}
		sources, err = a.loadAll(args, f.changes)
	}
	for _, s := range sources {
		s.scenario.Spec.Bugs = append(s.scenario.Spec.Bugs, f.bugs...)
		s.scenario.Spec.Hunt.Ignore = append(s.scenario.Spec.Hunt.Ignore, f.ignore...)
		err = errors.Join(err, scenarios.Check(s.scenario))
	}
	return sources, err
}

// huntFolders returns where the hunts in several scenarios write.
func huntFolders(path string, sources []source) (all []*huntFolder, err error) {
	for _, s := range sources {
		folder, err := newHuntFolder(path, s)
		if err != nil {
			return nil, err
		}
		for _, other := range all {
			if other.scenario == folder.scenario {
				return nil, fmt.Errorf("two scenarios are called %s, from %s and from %s: hunt in one after the other, each with an --out of its own", folder.scenario, other.file, folder.file)
			}
		}
		all = append(all, folder)
	}
	return all, nil
}

// huntOne hunts in one scenario.
func (a *app) huntOne(ctx context.Context, w *huntReport, o hunt.Options) error {
	s, f := w.source, w.flags
	bare := *s.scenario
	bare.Spec.Bugs = nil // What is planted may show without a fault, and must be found all the same.
	ground, report, err := hunt.Survey(ctx, &bare, seedsOf(s, nil)[0])
	if err != nil || ctx.Err() != nil {
		return err
	}
	if !report.Held() {
		report.Repeat = newJob(s, scenarios.Options{Seed: seedsOf(s, nil)[0]}).options.Repeat
		fmt.Fprintf(a.out, "%s fails without any fault, so there is nothing to hunt for yet:\n\n", s.scenario.Metadata.Name)
		err := report.WriteTerminal(a.out, a.layout(false, false))
		fmt.Fprintln(a.out, "\nMake it hold with fauxkube run first, which has --verbose.")
		return errors.Join(err, errFailed)
	}
	if err := ground.Fits(o.Budget); err != nil {
		return fmt.Errorf("--budget: %s: %w", s.scenario.Metadata.Name, err)
	}
	ground.Plant(s.scenario.Spec.Bugs)
	journal, err := w.folder.openJournal(ground.Identity(o)+" "+programChecksum(), f.fresh)
	if err != nil {
		return err
	}
	defer journal.Close()
	o.Journal = journal
	w.hunt = hunt.New(ground, o)
	if err := w.hunt.Resume(bytes.NewReader(journal.earlier)); err != nil {
		return fmt.Errorf("%s: %w; --fresh begins anew", journal.Name(), err)
	}
	w.begin(journal.renewed)
	before, began := w.hunt.Tried, time.Now()
	if err := w.run(ctx, began); err != nil && ctx.Err() == nil {
		return err
	}
	if w.hunt.Tried == 0 && ctx.Err() == nil {
		if f.shard == "" {
			return fmt.Errorf("%s: nothing was tried: --for %v is too short", s.scenario.Metadata.Name, f.lasts)
		}
		return fmt.Errorf("%s: there is no seed to try: --shard %s has none of them", s.scenario.Metadata.Name, f.shard)
	}
	w.summary(w.hunt.Tried-before, time.Since(began))
	if ctx.Err() != nil {
		w.soFar()
		return errInterrupted
	}
	return errors.Join(w.hunt.Err, w.tell(ctx))
}

// programChecksum identifies this build. Another one may judge the same runs differently.
var programChecksum = sync.OnceValue(func() string {
	sum := crc32.NewIEEE()
	path, _ := os.Executable() // Without the file no worker starts, which reports the error.
	if file, err := os.Open(path); err == nil {
		defer file.Close()
		_, _ = io.Copy(sum, file)
	}
	return fmt.Sprintf("%08x", sum.Sum32())
})

// run tries seeds until there are none left or the time is up.
func (w *huntReport) run(ctx context.Context, began time.Time) error {
	h, before := w.hunt, w.hunt.Tried
	line := w.app.newProgressLine(false)
	defer line.clear()
	return w.workers.Run(ctx, func() *hunt.Trial {
		if w.flags.lasts > 0 && time.Since(began) > time.Duration(w.flags.lasts) {
			return h.FollowUp()
		}
		return h.Next()
	}, func(t *hunt.Trial, r *hunt.Result) {
		h.Done(t, r)
		line.draw(func() string { return huntProgress(h, h.Tried-before, time.Since(began)) })
	})
}

func huntProgress(h *hunt.Hunt, tried int, took time.Duration) string {
	return fmt.Sprintf("%s runs  %.1f/s  %v simulated  %d rare states  %d findings", thousands(uint64(h.Tried)), float64(tried)/took.Seconds(),
		(time.Duration(h.Simulated) * time.Second).Round(time.Minute), len(h.Marks()), len(h.Groups()))
}
