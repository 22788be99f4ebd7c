package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// compareFlags are the flags of compare.
type compareFlags struct {
	options compare.Options
	seeds   seedCount
	shard   batch.Shard
	jobs    count
	args    []string
	// given are the flags that only some kinds take and that are there.
	given []string
	// autoscalers are compared instead of schedulers.
	autoscalers []string
	// policies are files that are compared instead of schedulers.
	policies  []string
	programs  schedulerPrograms
	installed installedSchedulers
	real      realSchedulers
	twin      twinFlags
}

// sometimes are the flags that only some kinds of comparison take.
var sometimes = []string{"trace", "pods", "arrivals", "load", "process", "whole-cluster", "nodes", "columns", "window",
	"vary", "node-mtbf", "node-repair",
	"cluster", "place", "today", "set", "instance-types", "cost-table", "accept-inactive", "accept-unready", "all-heartbeats", "kubernetes-version"}

func (a *app) compareCommand() *cobra.Command {
	f := &compareFlags{}
	c := &cobra.Command{
		Use:     "compare (SCENARIO... | --cluster FILE | --trace FILE) --scheduler A --scheduler B",
		Short:   "Compare schedulers or node autoscalers, seed by seed",
		Long:    compareLong(),
		Example: compareExample,
		RunE: func(c *cobra.Command, args []string) error {
			for _, name := range sometimes {
				if c.Flags().Changed(name) {
					f.given = append(f.given, name)
				}
			}
			f.options.KeepPods = wantsPods(c)
			return runComparison(c.Context(), a, f, args)
		},
	}
	var known, ties []string
	for _, k := range compare.Kinds {
		known, ties = append(known, k.Known()...), append(ties, k.Ties...)
		if k.Name != "" {
			c.ValidArgs = append(c.ValidArgs, k.Name)
		}
	}
	c.ValidArgs = append(c.ValidArgs, library.Names()...)
	flags := c.Flags()
	flags.StringSliceVar(&f.options.Schedulers, "scheduler", nil,
		"`SCHEDULERS` to compare: names, .cel files, or files with a KubeSchedulerConfiguration; "+
			"FILE#PROFILE chooses a profile, and ORDER+PLACEMENT combines two")
	flags.StringArrayVar(&f.autoscalers, "autoscaler", nil, "node `AUTOSCALER` to compare, as [LABEL=]NAME[:SETTING=VALUE,...]; repeat the flag")
	flags.StringSliceVar(&f.policies, "policy", nil, "`FILES` with manifests to compare, such as Kueue's queues; each replaces the scenario's step policy")
	flags.Var(&f.seeds, "seeds", "`SEEDS` to run, such as 1-20 or 1-3,7")
	flags.Var((*oneSeed)(&f.seeds), "seed", "run only this `SEED`")
	flags.StringVar(&f.options.Ties, "ties", "", "`RULE` for choosing among nodes with equal scores: upstream, random or name")
	flags.StringVar(&f.options.Decides, "metric", "", "`METRIC` by which the candidates are ranked; see list metrics")
	flags.StringVar(&f.options.Trace, "trace", "", "`FILE` with a table of jobs: SWF, sacct's output or CSV; for openb, the folder with its traces")
	flags.StringVar(&f.options.Columns, "columns", "",
		"`FILE` that says which columns of --trace hold what, or the name of a built-in mapping; see help jobs-reference")
	flags.IntVar(&f.options.Window, "window", 0, "run only this `NUMBER` of consecutive jobs of a trace; each seed draws where they begin")
	flags.StringSliceVar(&f.options.Pods, "pods", nil, "`FILES` in the folder of --trace that list pods; each is compared separately")
	flags.BoolVar(&f.options.Arrivals, "arrivals", false, "let the pods of a trace arrive and leave over time, and wait if they do not fit")
	flags.StringSliceVar(&f.options.Loads, "load", nil, "`LOADS` to compare on: a percentage of the capacity, "+compare.Recorded+
		" for the exact times in the trace, or x1.5 for jobs that come 1.5 times as fast")
	flags.StringArrayVar(&f.options.Vary, "vary", nil,
		"compare at each of some `VALUES` and draw the curves: any name of --set, as in replicas=10,100; with --trace, "+
			"nodes=4,8, pool.NAME.count=4,8, pool.NAME.capacity.cpu=32,64 or load=x1,x1.5; a second --vary gives a curve for each value")
	addFailureFlags(flags, &f.options)
	flags.StringVar(&f.options.Process, "process", "", "`PROCESS` by which the pods of a load arrive: "+strings.Join(compare.Processes(), ", "))
	flags.BoolVar(&f.options.WholeCluster, "whole-cluster", false, "send the pods of a trace through a full simulated cluster, not only through the scheduler")
	flags.IntVar(&f.options.Nodes, "nodes", 0, "`NUMBER` of nodes in the synthetic cluster: 300, or 30 if compare has no argument")
	f.twin.add(c)
	f.programs.addFlag(c)
	f.installed.addFlag(c)
	flags.String("jobs-csv", "", "write a row for each job, candidate and seed to `FILE` as CSV")
	flags.String(podsCSVFlag, "", podsCSVUsage)
	addShard(flags, &f.jobs, &f.shard)
	c.MarkFlagsMutuallyExclusive("seed", "seeds")
	c.MarkFlagsMutuallyExclusive("autoscaler", "scheduler")
	c.MarkFlagsMutuallyExclusive("autoscaler", "ties")
	for _, other := range []string{"scheduler", "scheduler-program", "autoscaler", "ties"} {
		c.MarkFlagsMutuallyExclusive("policy", other)
	}
	c.MarkFlagsMutuallyExclusive("autoscaler", "today")
	completeChoices(c, "autoscaler", compare.Autoscalers.Known()...)
	slices.Sort(ties)
	completeChoices(c, "ties", slices.Compact(ties)...)
	completeChoices(c, "scheduler", known...)
	completeChoices(c, "process", compare.Processes()...)
	return c
}

const compareExample = `  fauxkube compare
  fauxkube compare packing --scheduler default,most-allocated,bin-packing
  fauxkube compare packing zone-spread --scheduler default,my-scheduler.yaml --seeds 1-20 --html report.html
  fauxkube compare packing --scheduler default,my-scheduler.yaml --metric convergence_seconds --vary nodes=20,40
  fauxkube compare --cluster cluster.json.gz --place one-by-one --today mine.yaml
  fauxkube compare costly-consolidation --autoscaler karpenter --autoscaler idle=karpenter:disruption.consolidationPolicy=WhenEmpty
  fauxkube compare --trace jobs.csv --cluster nodes.yaml --scheduler default,easy,sjf
  fauxkube compare --trace jobs.csv --cluster nodes.yaml --scheduler easy,easy+bestfit --vary nodes=4,8,16
  fauxkube compare synthetic --load 85,95,105 --process bursty --scheduler fgd,bestfit
  fauxkube compare openb --trace traces --arrivals
  fauxkube compare openb --trace traces --scheduler fgd,bestfit --seeds 42-51
  fauxkube compare openb --trace traces --whole-cluster --scheduler fgd --seed 42
  fauxkube compare openb --trace traces --shard 1/2 --part 1.part`

// compareLong is the help, with what the table of kinds says.
func compareLong() string {
	var b strings.Builder
	b.WriteString(`Run every scheduler with every seed, in parallel, and compare the results seed by seed. The first line names the
winner and its margin, or says why there is none. A ranking follows. --verbose adds all intervals and tests, and the method.

The argument says what to compare them on:
`)
	for _, k := range compare.Kinds {
		name := k.Name
		if name == "" {
			name = "SCENARIO..."
		}
		fmt.Fprintf(&b, "\n%s\n%s\n  schedulers: %s\n  ties: %s; default seeds: %s\n", name, indented(k.About), strings.Join(k.Known(), ", "), strings.Join(k.Ties, ", "), k.Seeds)
	}
	fmt.Fprintf(&b, "\n--trace FILE\n%s\n  schedulers, ties and seeds: as for scenarios\n", indented(compare.Tables.About))
	b.WriteString(`
With --cluster and no scenario, each scheduler places all pods of that cluster again. With --place one-by-one, the pods
are evicted in turn instead. The cluster as it was imported is shown next to the candidates. If you also give a
scenario, it runs on that cluster.

If the file of --cluster has a history, each candidate replays that instead, unless you give --place. The result begins
with the replay's error, and a smaller lead does not count. See fauxkube help history.

Each --control-plane scheduler=FILE adds a real program as one more candidate, named after its file. A real
controller-manager runs with all candidates. See fauxkube help control-plane.

With --autoscaler, node autoscalers and their settings are compared instead, by cost, churn, unavailability and lost
requests. They are cluster-autoscaler, karpenter, none, and real-karpenter, which needs --program. The scenarios
need node pools with autoscaling.

With --policy, files with manifests are compared instead, such as Kueue's queues with and without borrowing, by the
waiting time of Jobs, fairness and GPU use. See fauxkube help kueue.

--csv writes a row for each run and metric, with values that are not rounded. --html writes a page with charts, one of
which overlays the candidates' distributions of scheduling latency. See fauxkube help compare-reference.

With --json, finished runs are kept in FILE.runs until all are done: a comparison that was stopped resumes when the same
command is given again. --shard with --part splits one over several machines; merge puts the parts together.

A candidate cannot win if one of its runs fails, or if it gains by leaving more pods without a node than another.

Exit status: 0 compared, even if some candidates fail (--findings and --junit have their failures), or a shard is done;
1 in some scenario no candidate passes, or nothing could be compared; 2 bad files or flags; 3 a bug of Fauxkube;
130 interrupted, the report is partial.`)
	return b.String()
}

// indented breaks a text into lines for the help.
func indented(text string) string {
	const width = 116
	lines := []string{""}
	for _, word := range strings.Fields(text) {
		last := &lines[len(lines)-1]
		if len(*last)+1+len(word) > width {
			lines = append(lines, "")
			last = &lines[len(lines)-1]
		}
		*last = strings.TrimSpace(*last + " " + word)
	}
	return "  " + strings.Join(lines, "\n  ")
}

// runComparison is the verb.
func runComparison(ctx context.Context, a *app, f *compareFlags, args []string) error {
	f.options.Load = func(argument string) ([]*scenarios.Scenario, error) { return f.twin.load(a, argument) }
	f.options.Today, f.options.Placement = f.twin.today, f.twin.placement()
	f.options.Started = a.started
	f.options.Stopwatch = func() *scheduler.Stopwatch { return &scheduler.Stopwatch{Now: hostClock} }
	outputs, err := openResult(a)
	if err != nil {
		return err
	}
	defer outputs.discard()
	if outputs.files["json"].replaces() {
		if err := a.claimJournal(journalOf(flagValue(a.command, "json"))); err != nil {
			return err
		}
	}
	if f.shard.Of > 0 && flagValue(a.command, "json") == "" {
		return outputs.abort(a.newSummary(), errors.New("--shard requires --json FILE or --part FILE: the shards are merged from their files"))
	}
	if err := f.programs.addCandidates(&f.options, a.split); err != nil {
		return outputs.abort(a.newSummary(), err)
	}
	if err := f.installed.addCandidates(a, &f.options, f.twin.version()); err != nil {
		return outputs.abort(a.newSummary(), err)
	}
	if err := f.addRealSchedulers(ctx, a); err != nil {
		return outputs.abort(a.newSummary(), err)
	}
	if kind, _ := compare.KindOf(f.twin.arguments(args)); len(a.programs) > 0 && (kind.Name != "" || f.ofTable(args)) {
		return outputs.abort(a.newSummary(), fmt.Errorf("--program %s: no --scheduler-manifests has this image", a.programs[0].image))
	}
	subject, err := f.load(ctx, a, args)
	if err != nil {
		return outputs.abort(a.newSummary(), err)
	}
	if a.split.OfOtherBuild() {
		subject = withCostsOfParts{subject, a.split.Inputs(), f.seeds}
	}
	if err := a.beginSplit(nil, comparisonInputs(subject.Header())...); err != nil {
		return outputs.abort(a.newSummary(), err)
	}
	if a.split.Sharding() {
		_, err := compare.Run(ctx, subject, compare.RunOptions{Jobs: int(f.jobs), Split: a.split, ThreadClock: hostClock})
		return err
	}
	return compareOn(ctx, a, f, subject, outputs)
}

// comparisonInputs returns what a comparison has read.
func comparisonInputs(h comparison.Header) (inputs []batch.Input) {
	for _, s := range h.Scenarios {
		inputs = append(inputs, batch.Input{Name: "scenario " + s.Name + withItsFiles, Hash: s.Hash + " " + s.CostTable})
	}
	for _, d := range h.Details {
		name := "the configuration of " + d.Name
		if d.Real {
			name = "--control-plane scheduler " + d.Name
		}
		inputs = append(inputs, batch.Input{Name: name, Hash: d.Hash})
	}
	return append(inputs, batch.Input{Name: "the list of candidates", Hash: fmt.Sprintf("%q", h.Schedulers)})
}

// withCostsOfParts is a subject whose header names the cost tables in the comparisonInputs of another build, whose built-in table may
// differ. The hash of a scenario covers the costs that the user gave.
type withCostsOfParts struct {
	compare.Subject
	inputs []batch.Input
	seeds  []uint64
}

// Header implements compare.Subject.
func (s withCostsOfParts) Header() comparison.Header {
	h := s.Subject.Header()
	for i := range min(len(h.Scenarios), len(s.inputs)) {
		_, h.Scenarios[i].CostTable, _ = strings.Cut(s.inputs[i].Hash, " ")
	}
	// Builds with a separate engine for arrivals had no configurations there, and replayed the same times with every seed.
	if len(s.inputs) == len(h.Scenarios)+1 {
		h.Details, h.Seeds = nil, s.seeds
		for i := range h.Scenarios {
			h.Scenarios[i].Exact, h.Scenarios[i].Varies, h.Scenarios[i].Level = false, "", ""
		}
	}
	return h
}

// compareOn runs what has not been run, and renders all of it.
func compareOn(ctx context.Context, a *app, f *compareFlags, subject compare.Subject, outputs *resultWriter) error {
	var failure error
	var r result
	var resumed int
	summary := a.newSummary()
	o := compare.RunOptions{Jobs: int(f.jobs), Shard: f.shard, Split: a.split, Repeat: f.repeat, ThreadClock: hostClock}
	o.With = f.with
	if outputs.files["json"].replaces() {
		o.Journal = journalOf(flagValue(a.command, "json"))
	}
	o.Begin = func(start compare.Start) {
		summary.Notes, resumed = append(a.split.BuildNotes(), replacedJournalNotes(start)...), start.Resumed
	}
	o.Save = func(d *comparison.Document, ended error) error {
		if ended != nil && ctx.Err() != nil && !errors.As(ended, new(*batch.Bug)) {
			ended = errInterrupted
		}
		r = comparisonResult(outputs, summary, d, ended)
		failure = errors.Join(ended, outputs.save(r))
		return failure
	}
	d, err := runWithRows(ctx, a, subject, o)
	if d == nil {
		return outputs.abort(a.newSummary(), err)
	}
	if failure != nil { // It names an interrupt as the other commands do.
		err = failure
	}
	if resumed > 0 {
		r.sheet.Extent += ", resumed after " + units.Count(resumed, "run")
	}
	err = errors.Join(err, r.sheet.WriteTerminal(a.out, a.layout(isQuiet(a.command), isVerbose(a.command))))
	if err != nil {
		return err
	}
	return verdictError(summary)
}

// replacedJournalNotes says that the runs of a journal could not be used, if that is so.
func replacedJournalNotes(start compare.Start) []reports.Note {
	old, whose := start.Replaced, "another comparison"
	if old == nil {
		return nil
	}
	if old.Head.Build != batch.Build() {
		whose = "another build (" + old.Head.Build + ")"
	}
	text := fmt.Sprintf("not resumed: the journal had %s of %s; it is now %s", units.Count(len(old.Lines), "finished run"), whose, old.Path)
	return []reports.Note{{Kind: reports.Remark, Code: batch.CodeJournalReplaced, Message: text}}
}

// plainNodes returns the size of the cluster of compare without arguments. It is small, so that a first try takes seconds. Parts that are
// merged keep the size that their build used.
func plainNodes(parts []batch.Input) int {
	nodes := 30
	if len(parts) > 0 {
		_, _ = fmt.Sscanf(parts[0].Name, "scenario synthetic-%d-", &nodes) // The merge refuses parts with another name.
	}
	return nodes
}

// ofTable reports whether the comparison is on a table of jobs.
func (f *compareFlags) ofTable(args []string) bool { return len(args) == 0 && f.options.Trace != "" }

// load returns the subject. A table of jobs may take long to read, so an interrupt does not wait for that.
func (f *compareFlags) load(ctx context.Context, a *app, args []string) (compare.Subject, error) {
	if !f.ofTable(args) {
		if kind, _ := compare.KindOf(f.twin.arguments(args)); len(f.options.Vary) > 0 && kind.Name == "" {
			if err := f.varyScenarios(a, args); err != nil {
				return nil, err
			}
		}
		if len(f.twin.arguments(args)) == 0 && f.options.Nodes == 0 {
			f.options.Nodes = plainNodes(a.split.Inputs())
		}
		return f.subject(args)
	}
	if len(f.policies)+len(f.autoscalers) > 0 {
		return nil, errors.New("--policy and --autoscaler need a scenario: replay the trace in one, with the step `jobs: {trace: FILE}`; see fauxkube help jobs")
	}
	subject, err := batch.Promptly(ctx, func(context.Context) (_ compare.Subject, err error) {
		if f.options.Cluster, err = a.readCluster(f.twin.cluster); err != nil {
			return nil, err
		}
		f.options.Cluster, f.options.Settings = planning.WithoutHistory(f.options.Cluster), f.twin.allSettings()
		return f.subject(args)
	})
	if errors.Is(err, batch.ErrAbandoned) {
		return nil, errInterrupted
	}
	return subject, err
}

// subject is what the arguments name.
func (f *compareFlags) subject(args []string) (compare.Subject, error) {
	kind, rest := compare.KindOf(f.twin.arguments(args))
	if f.ofTable(args) {
		kind, rest = &compare.Tables, nil
	}
	if len(f.autoscalers) > 0 {
		kind, rest, f.options.Schedulers = &compare.Autoscalers, f.twin.arguments(args), f.autoscalers
	}
	if len(f.policies) > 0 {
		kind, rest, f.options.Schedulers = &compare.Policies, args, f.policies
	}
	f.args = args
	// A built scheduler implies --whole-cluster, but printed commands must not have it where it is refused.
	f.options.WholeCluster = f.options.WholeCluster && slices.Contains(kind.Flags, "whole-cluster")
	for _, name := range f.given {
		if !slices.Contains(kind.Flags, name) {
			return nil, fmt.Errorf("--%s says nothing about %s; see `fauxkube compare --help`", name, cmp.Or(strings.Join(args, " "), f.options.Trace, f.twin.cluster, kind.Name))
		}
	}
	if len(f.seeds) == 0 {
		if err := f.seeds.Set(kind.Seeds); err != nil {
			panic(err)
		}
	}
	o := f.options
	o.Scenarios, o.Seeds = rest, f.seeds
	return kind.Subject(o)
}
