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
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// compareFlags are the flags of compare.
type compareFlags struct {
	options compare.Options
	seeds   seedCount
	shard   batch.Shard
	jobs    count
	quiet   bool
	files   comparisonFiles
	args    []string
	// given are the flags that only some kinds take and that are there.
	given []string
	// autoscalers are compared instead of schedulers.
	autoscalers []string
	// policies are files that are compared instead of schedulers.
	policies []string
	twin     twinFlags
}

// sometimes are the flags that only some kinds of comparison take.
var sometimes = []string{"trace", "pods", "arrivals", "load", "process", "whole-cluster", "nodes",
	"cluster", "place", "today", "set", "instance-types", "cost-table", "accept-inactive", "accept-unready", "all-heartbeats"}

func (a *app) compareCommand() *cobra.Command {
	f := &compareFlags{}
	c := &cobra.Command{
		Use:     "compare (SCENARIO... | --cluster FILE) --scheduler A --scheduler B",
		Short:   "Compare schedulers or node autoscalers, seed by seed",
		Long:    compareLong(),
		Example: compareExample,
		RunE: func(c *cobra.Command, args []string) error {
			for _, name := range sometimes {
				if c.Flags().Changed(name) {
					f.given = append(f.given, name)
				}
			}
			return a.compare(c.Context(), f, args)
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
	flags.StringSliceVar(&f.options.Schedulers, "scheduler", nil, "`SCHEDULERS` to compare: names, or files with a KubeSchedulerConfiguration; FILE#PROFILE chooses a profile")
	flags.StringArrayVar(&f.autoscalers, "autoscaler", nil, "node `AUTOSCALER` to compare, as [LABEL=]NAME[:SETTING=VALUE,...]; repeat the flag")
	flags.StringSliceVar(&f.policies, "policy", nil, "`FILES` with manifests to compare, such as Kueue's queues; each replaces the scenario's step policy")
	flags.Var(&f.seeds, "seeds", "run the seeds 1 to `N`, or a set such as 42-51 or 1-3,7")
	flags.Var((*oneSeed)(&f.seeds), "seed", "run only this `SEED`")
	flags.StringVar(&f.options.Ties, "ties", "", "`RULE` for choosing among nodes with equal scores: upstream, random or name")
	flags.StringVar(&f.options.Decides, "metric", "", "`METRIC` by which the candidates are ranked")
	flags.StringVar(&f.options.Trace, "trace", "", "`FOLDER` with the CSV files of the openb traces")
	flags.StringSliceVar(&f.options.Pods, "pods", nil, "`FILES` in the folder of --trace that list pods; each is compared separately")
	flags.BoolVar(&f.options.Arrivals, "arrivals", false, "let the pods of a trace arrive and leave over time, and wait if they do not fit")
	flags.StringSliceVar(&f.options.Loads, "load", nil, "`LOADS` to compare on: a percentage of all GPUs, "+compare.Recorded+" for the times in the trace, or x400 for those times 400 times as fast")
	flags.StringVar(&f.options.Process, "process", "", "`PROCESS` by which the pods of a load arrive: "+strings.Join(compare.Processes(), ", "))
	flags.BoolVar(&f.options.WholeCluster, "whole-cluster", false, "send the pods of a trace through a full simulated cluster, one after another")
	flags.IntVar(&f.options.Nodes, "nodes", 0, "`NUMBER` of nodes in the synthetic cluster")
	f.twin.add(c)
	addShard(flags, &f.jobs, &f.shard)
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print only the verdict and the notes, without a progress bar")
	f.files.addFlags(c)
	c.MarkFlagsMutuallyExclusive("seed", "seeds")
	c.MarkFlagsMutuallyExclusive("autoscaler", "scheduler")
	c.MarkFlagsMutuallyExclusive("autoscaler", "ties")
	for _, other := range []string{"scheduler", "autoscaler", "ties"} {
		c.MarkFlagsMutuallyExclusive("policy", other)
	}
	c.MarkFlagsMutuallyExclusive("autoscaler", "today")
	completeChoices(c, "autoscaler", compare.Autoscalers.Known()...)
	slices.Sort(ties)
	completeChoices(c, "ties", slices.Compact(ties)...)
	completeChoices(c, "scheduler", known...)
	completeChoices(c, "process", compare.Processes()...)
	return a.shardable(c)
}

const compareExample = `  fauxkube compare
  fauxkube compare packing --scheduler default,most-allocated,bin-packing
  fauxkube compare packing zone-spread --scheduler default,my-scheduler.yaml --seeds 20 --html report.html
  fauxkube compare --cluster cluster.json.gz --place one-by-one --today mine.yaml
  fauxkube compare costly-consolidation --autoscaler karpenter --autoscaler idle=karpenter:disruption.consolidationPolicy=WhenEmpty
  fauxkube compare synthetic --load 85,95,105 --process bursty --scheduler fgd,bestfit
  fauxkube compare openb --trace traces --arrivals
  fauxkube compare openb --trace traces --scheduler fgd,bestfit --seeds 42-51
  fauxkube compare openb --trace traces --whole-cluster --scheduler fgd --seed 42
  fauxkube compare openb --trace traces --shard 1/2 --part 1.part`

// compareLong is the help, with what the table of kinds says.
func compareLong() string {
	var b strings.Builder
	b.WriteString(`Run every scheduler with every seed, in parallel, and compare the results seed by seed. The verdict says which scheduler
is better and by how much, or that the data shows no difference. Tables, confidence intervals and tests follow.

The argument says what to compare them on:
`)
	for _, k := range compare.Kinds {
		name := k.Name
		if name == "" {
			name = "SCENARIO..."
		}
		fmt.Fprintf(&b, "\n%s\n%s\n  schedulers: %s\n  ties: %s; default seeds: %s\n", name, indented(k.About), strings.Join(k.Known(), ", "), strings.Join(k.Ties, ", "), k.Seeds)
	}
	b.WriteString(`
With --cluster and no scenario, each scheduler places all pods of that cluster again. With --place one-by-one, the pods
are evicted in turn instead. The cluster as it was imported is shown next to the candidates. If you also give a
scenario, it runs on that cluster.

With --autoscaler, node autoscalers and their settings are compared instead, by cost, churn, unavailability and lost
requests. They are cluster-autoscaler, karpenter, none, and in fauxkube-controllers real-karpenter. The scenarios
need node pools with autoscaling.

With --policy, files with manifests are compared instead, such as Kueue's queues with and without borrowing, by the
waiting time of Jobs, fairness and GPU use. See fauxkube help kueue.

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

// compare is the verb.
func (a *app) compare(ctx context.Context, f *compareFlags, args []string) error {
	f.options.Load = func(argument string) ([]*scenarios.Scenario, error) { return f.twin.load(a, argument) }
	f.options.Today, f.options.Placement = f.twin.today, f.twin.placement()
	f.options.Started = a.started
	f.options.Stopwatch = func() *scheduler.Stopwatch { return &scheduler.Stopwatch{Now: hostClock} }
	outputs, err := f.files.create(a)
	if err != nil {
		return err
	}
	defer outputs.discard()
	subject, err := f.subject(args)
	if err != nil {
		return outputs.abort(err)
	}
	if a.split.OfOtherBuild() {
		subject = withCostsOfParts{subject, a.split.Inputs()}
	}
	if err := a.beginSplit(nil, comparisonInputs(subject.Header())...); err != nil {
		return outputs.abort(err)
	}
	if a.split.Sharding() {
		_, err := compare.Run(ctx, subject, compare.RunOptions{Jobs: int(f.jobs), Split: a.split, ThreadClock: hostClock})
		return err
	}
	return a.compareOn(ctx, f, subject, outputs)
}

// comparisonInputs returns what a comparison has read.
func comparisonInputs(h comparison.Header) (inputs []batch.Input) {
	for _, s := range h.Scenarios {
		inputs = append(inputs, batch.Input{Name: "scenario " + s.Name + withItsFiles, Hash: s.Hash + " " + s.CostTable})
	}
	for _, d := range h.Details {
		inputs = append(inputs, batch.Input{Name: "the configuration of " + d.Name, Hash: d.Hash})
	}
	return append(inputs, batch.Input{Name: "the list of candidates", Hash: fmt.Sprintf("%q", h.Schedulers)})
}

// withCostsOfParts is a subject whose header names the cost tables in the comparisonInputs of another build, whose built-in table may
// differ. The hash of a scenario covers the costs that the user gave.
type withCostsOfParts struct {
	compare.Subject
	inputs []batch.Input
}

// Header implements compare.Subject.
func (s withCostsOfParts) Header() comparison.Header {
	h := s.Subject.Header()
	for i := range min(len(h.Scenarios), len(s.inputs)) {
		_, h.Scenarios[i].CostTable, _ = strings.Cut(s.inputs[i].Hash, " ")
	}
	return h
}

// compareOn runs what has not been run, and renders all of it.
func (a *app) compareOn(ctx context.Context, f *compareFlags, subject compare.Subject, outputs *comparisonOutputs) error {
	var bar *progressBar
	var failure error
	o := compare.RunOptions{Jobs: int(f.jobs), Shard: f.shard, Split: a.split, Repeat: f.repeat, ThreadClock: hostClock, Ended: func() { bar.step() }}
	if outputs.json.replaces() {
		o.Journal = f.files.json + ".runs"
	}
	o.Begin = func(start compare.Start) {
		header := subject.Header()
		outputs.summary.Notes = a.announceComparison(start, header.Hopeless(), f.quiet)
		bar = a.newProgressBar(start.Runs, start.Runs-start.Resumed, f.quiet)
	}
	o.Save = func(d *comparison.Document, ended error) error {
		bar.stop()
		if ended != nil && ctx.Err() != nil && !errors.As(ended, new(*batch.Bug)) {
			ended = errInterrupted
		}
		failure = errors.Join(ended, outputs.write(d, ended))
		return failure
	}
	d, err := compare.Run(ctx, subject, o)
	if d == nil {
		return outputs.abort(err)
	}
	if failure != nil { // It names an interrupt as the other commands do.
		err = failure
	}
	err = errors.Join(err, a.presentComparison(d, f.quiet || f.shard.Of > 1 || err != nil && ctx.Err() == nil))
	if err != nil {
		return err
	}
	return verdictError(outputs.summary)
}

// announceComparison says what a user should know before the runs begin. It returns what the summary should keep of that.
func (a *app) announceComparison(start compare.Start, hopeless string, quiet bool) (notes []reports.Note) {
	notes = a.split.BuildNotes()
	for _, n := range notes {
		fmt.Fprintln(a.err, "note: "+layout.OneLine(n.Message))
	}
	if old := start.Replaced; old != nil {
		whose := "another comparison"
		if old.Head.Build != batch.Build() {
			whose = "another build (" + old.Head.Build + ")"
		}
		text := fmt.Sprintf("not resumed: the journal had %s of %s; it is now %s", layout.Count(len(old.Lines), "finished run"), whose, old.Path)
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: batch.CodeJournalReplaced, Message: text})
		fmt.Fprintln(a.err, "note: "+text)
	}
	if start.Resumed > 0 && !quiet {
		fmt.Fprintf(a.err, "resuming: %d of %d runs are there\n", start.Resumed, start.Runs)
	}
	if hopeless != "" && start.Resumed < start.Runs && !quiet {
		fmt.Fprintln(a.err, "note: "+hopeless)
	}
	return notes
}

// subject is what the arguments name.
func (f *compareFlags) subject(args []string) (compare.Subject, error) {
	kind, rest := compare.KindOf(f.twin.arguments(args))
	if len(f.autoscalers) > 0 {
		kind, rest, f.options.Schedulers = &compare.Autoscalers, f.twin.arguments(args), f.autoscalers
	}
	if len(f.policies) > 0 {
		kind, rest, f.options.Schedulers = &compare.Policies, args, f.policies
	}
	f.args = args
	for _, name := range f.given {
		if !slices.Contains(kind.Flags, name) {
			return nil, fmt.Errorf("--%s says nothing about %s; see `fauxkube compare --help`", name, cmp.Or(strings.Join(args, " "), f.twin.cluster, kind.Name))
		}
	}
	if f.shard.Of > 0 && f.files.json == "" {
		return nil, errors.New("--shard requires --json FILE or --part FILE: the shards are merged from their files")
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

// repeat is the command that does one of the runs again.
func (f *compareFlags) repeat(c compare.Cell) string {
	words := slices.Concat([]string{"fauxkube", "compare"}, f.args, f.twin.words())
	for _, path := range f.policies {
		if compare.PolicyName(path) == c.Scheduler {
			return layout.Command(append(words, "--policy", path, "--seed", fmt.Sprint(c.Seed))...)
		}
	}
	if c.Scheduler == compare.AsImported && len(f.autoscalers) > 0 { // Every comparison on the cluster includes it.
		return layout.Command(append(words, "--autoscaler", "none", "--seed", fmt.Sprint(c.Seed))...)
	} else if c.Scheduler == compare.AsImported {
		return layout.Command(append(words, "--seed", fmt.Sprint(c.Seed))...)
	}
	for _, given := range f.autoscalers {
		if given == c.Scheduler || strings.HasPrefix(given, c.Scheduler+"=") || given == "none" && c.Scheduler == compare.FixedNodes {
			return layout.Command(append(words, "--autoscaler", given, "--seed", fmt.Sprint(c.Seed))...)
		}
	}
	if f.options.Trace != "" {
		words = append(words, "--trace", f.options.Trace)
	}
	if len(f.options.Pods) > 0 {
		words = append(words, "--pods", strings.Join(f.options.Pods, ","))
	}
	if f.options.Arrivals {
		words = append(words, "--arrivals")
	}
	if f.options.WholeCluster {
		words = append(words, "--whole-cluster")
	}
	if len(f.options.Loads) > 0 {
		words = append(words, "--load", strings.Join(f.options.Loads, ","))
	}
	if f.options.Process != "" {
		words = append(words, "--process", f.options.Process)
	}
	if f.options.Nodes != 0 {
		words = append(words, "--nodes", fmt.Sprint(f.options.Nodes))
	}
	if f.options.Ties != "" {
		words = append(words, "--ties", f.options.Ties)
	}
	return layout.Command(append(words, "--scheduler", c.Scheduler, "--seed", fmt.Sprint(c.Seed))...)
}
