package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/known"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/compare/fit"
)

// codeTooFewFit is the code of the finding that fewer replicas fit than --at-least requires.
const codeTooFewFit reports.Code = "too-few-fit"

// fitFlags are the flags of fit.
type fitFlags struct {
	runFlags
	output                      string
	atLeast, limit, tries, jobs count
	keepTypes                   bool
	jobTable                    traceFitFlags
	// ofCluster has the flags of the questions about the cluster's own pods.
	ofCluster *pflag.FlagSet
}

// The flags that go with only one of the two questions.
var (
	replicaFlags = []string{"at-least", "limit"}
	nodeFlags    = []string{"output", "keep-types", "tries", "jobs"}
)

func (a *app) fitCommand() *cobra.Command {
	f := &fitFlags{}
	c := &cobra.Command{
		Use:   "fit --cluster FILE [KIND/NAMESPACE/NAME] [-f MANIFEST] [--trace FILE --require BOUND]",
		Short: "Find out how many more replicas fit into your cluster, or how few nodes it needs",
		Long: `With a workload: add replicas to a simulated copy of your cluster until one does not fit. Print how many fit, on which
nodes, and what stops the next one. Preemption and autoscalers are off. With -f, -k or --chart, the manifests are
applied first, and you need not name the workload if they have only one. The result is always the number of replicas in
addition to today's, even if the manifests ask for another number.

Without a workload: search for the cheapest number and type of nodes for each pool. The nodes must run today's pods, keep
room for CronJobs and workloads scaled to zero, and be no worse than today's in losses of nodes and zones, roll-outs and
upgrades. Print them, and what they save. A drill confirms the answer, but it is not a proven optimum. --verbose lists
the candidates. In both questions, measured usage counts where it exceeds the requests.

With --trace: find, for each scheduler, the fewest nodes of a pool with which a table of jobs meets the bounds of
--require. Print them with their cost, and say why one node fewer is not enough. See fauxkube help jobs.

Exit status: 0 the question was answered; 1 fewer replicas fit than --at-least, today's cluster could not be drilled, or
no number of nodes meets the bounds; 2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube fit --cluster cluster.json.gz deployment/shop/web
  fauxkube fit --cluster cluster.json.gz -f worker.yaml --at-least 20
  fauxkube fit --cluster cluster.json.gz -o smaller.yaml
  fauxkube fit --trace jobs.csv --cluster nodes.yaml --scheduler easy,easy+bestfit --require 'waiting_seconds_p95<=1h'`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 || slices.Contains(args, "") {
				return fmt.Errorf("fit takes at most one workload, as in deployment/shop/web, got %q; see `fauxkube fit --help`", args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			return fitAndWrite(c.Context(), a, f, strings.Join(args, ""))
		},
	}
	flags := c.Flags()
	f.addManifests(flags)
	f.addNamespace(flags)
	flags.Lookup("nodes").Hidden = true // The cluster's file says which nodes there are.
	flags.Lookup("instance-types").Usage = "`FILE` with instance types and their prices, in place of the built-in ones of EC2; see help autoscaling"
	flags.Var((*oneSeed)(&f.seeds), "seed", "`SEED` of all runs (default 1)")
	flags.Var(&f.atLeast, "at-least", "fail unless this `NUMBER` of additional replicas fit, and all replicas that the manifests ask for")
	flags.Var(&f.limit, "limit", fmt.Sprintf("stop counting at this `NUMBER` of additional replicas (default %d, or --at-least if that is more)", fit.DefaultLimit))
	flags.StringVarP(&f.output, "output", "o", "", "write the nodes that were found to `FILE`, for use with --cluster")
	flags.BoolVar(&f.keepTypes, "keep-types", false, "change only the numbers of nodes, not their types")
	flags.Var(&f.tries, "tries", "`NUMBER` of candidates to simulate (default 6 to 40, fewer for a larger cluster)")
	flags.VarP(&f.jobs, "jobs", "j", "`NUMBER` of parallel runs (default: one for each processor)")
	f.ofCluster = pflag.NewFlagSet("", pflag.ContinueOnError)
	f.ofCluster.AddFlagSet(flags)
	f.jobTable.add(c, (*seedCount)(&f.seeds))
	return c
}

// fitResult is a *fit.Room, a *fit.Plan or a *compare.Sizing.
type fitResult interface {
	WriteJSON(io.Writer) error
	Sheet() *sheet.Sheet
}

// fitAndWrite is the verb. The findings are written whatever happens.
func fitAndWrite(ctx context.Context, a *app, f *fitFlags, workload string) error {
	files, err := openResult(a)
	if err != nil {
		return err
	}
	defer files.discard()
	summary, tally := a.newSummary(), &reports.Tally{Runs: 1, Findings: []*reports.Tallied{}}
	answer, err := runFit(ctx, a, f, workload, tally)
	if ctx.Err() != nil {
		err = errInterrupted
	}
	if err != nil {
		return files.abort(summary, err)
	}
	summary.Tallies = append(summary.Tallies, tally)
	s := answer.Sheet()
	if f.atLeast > 0 {
		s.Status = wording.Status(summary.Verdict())
	}
	for _, finding := range tally.Findings {
		if finding.Code == codeTooFewFit {
			s.Subject, s.Reason = finding.Object, finding.Message
		}
	}
	r := result{sheet: s, summary: summary, json: answer.WriteJSON}
	if sizing, ok := answer.(*compare.Sizing); ok {
		r.csv = sizing.WriteCSV
	}
	return cmp.Or(files.write(r), verdictError(summary))
}

// check refuses flags that do not go with the question.
func (f *fitFlags) check(c *cobra.Command, ofReplicas bool) error {
	others, question := replicaFlags, "a workload"
	if ofReplicas {
		others, question = nodeFlags, "the search for fewer nodes, which takes no workload"
	}
	switch i := slices.IndexFunc(others, c.Flags().Changed); {
	case f.cluster == "":
		return errors.New("fit requires --cluster FILE, which fauxkube import writes; see `fauxkube fit --help`")
	case i >= 0:
		return fmt.Errorf("--%s goes with %s", others[i], question)
	case f.limit > 0 && f.atLeast > f.limit:
		return fmt.Errorf("--at-least %d can never be reached with --limit %d", f.atLeast, f.limit)
	case f.output != "" && f.cluster == "-":
		return errors.New("the file of --output refers to that of --cluster, which therefore cannot be standard input")
	}
	return nil
}

// runFit answers the question, and adds the findings and notes to tally.
func runFit(ctx context.Context, a *app, f *fitFlags, workload string, tally *reports.Tally) (fitResult, error) {
	if err := f.jobTable.check(a.command, workload, f.ofCluster); err != nil {
		return nil, err
	}
	if f.jobTable.options.Trace != "" {
		return fitTrace(ctx, a, f, tally)
	}
	ofReplicas := workload != "" || f.hasManifests()
	if err := f.check(a.command, ofReplicas); err != nil {
		return nil, err
	}
	words := []string{"fauxkube", "fit", workload}
	if kind, name, _ := strings.Cut(workload, "/"); f.namespace != "" && name != "" && !strings.Contains(name, "/") {
		if words[2] = kind + "/" + f.namespace + "/" + name; !f.hasManifests() {
			f.namespace = ""
		}
	}
	load := a.manifestSource
	if !f.hasManifests() {
		load = func(f *runFlags) ([]source, error) { return a.clusterSource(f, 0) }
	}
	sources, err := load(&f.runFlags)
	if err != nil {
		return nil, err
	}
	s, seed, workload := sources[0].scenario, seedsOf(sources[0], f.seeds)[0], words[2]
	words = slices.Concat(slices.DeleteFunc(words, func(word string) bool { return word == "" }), sources[0].words, []string{"--seed", fmt.Sprint(seed)})
	o := fit.Options{Seed: seed, Repeat: layout.Command(words...)}
	if tally.Name = s.Metadata.Name; !ofReplicas {
		return fitNodes(ctx, a, f, s, o, tally)
	}
	o.Limit = int(cmp.Or(f.limit, max(fit.DefaultLimit, f.atLeast)))
	room, err := fit.Replicas(ctx, s, workload, o)
	if err != nil {
		return nil, err
	}
	tally.Notes = room.Notes
	tooFew := f.atLeast > 0 && room.Fits(int(f.atLeast)) == known.No
	if room.Unknown != "" && !tooFew {
		tally.Add(reports.Tallied{Repeat: o.Repeat, Finding: reports.Finding{
			Source: reports.SourceRun, Code: fit.CodeUnknown, Object: room.Workload, Subject: room.Workload, Message: room.Unknown,
			Undecided: true,
		}})
	}
	if tooFew {
		message := fmt.Sprintf("there is room for %s, and --at-least requires %d", units.Count(room.More, "further replica"), f.atLeast)
		if room.Short() {
			message = fmt.Sprintf("only %d of the %d replicas that the manifests want fit", room.Replicas+room.More, room.Wanted)
		}
		tally.Add(reports.Tallied{Repeat: o.Repeat, Finding: reports.Finding{
			Source: reports.SourceRun, Code: codeTooFewFit, Reason: reports.Reason(room.Stop.Cause), Object: room.Workload, Subject: room.Workload,
			Message: message, Details: []string{room.Stop.Message},
		}})
	}
	return room, nil
}

func fitNodes(ctx context.Context, a *app, f *fitFlags, s *scenarios.Scenario, o fit.Options, tally *reports.Tally) (fitResult, error) {
	answer, err := a.create("--output", f.output)
	if err != nil {
		return nil, err
	}
	defer answer.discard()
	o.KeepTypes, o.Tries, o.Jobs = f.keepTypes, int(f.tries), cmp.Or(int(f.jobs), runtime.GOMAXPROCS(0))
	plan, err := fit.Nodes(ctx, s, o)
	if err != nil {
		return nil, err
	}
	tally.Notes = plan.Notes
	for _, finding := range plan.Findings {
		tally.Add(reports.Tallied{Finding: finding, Repeat: o.Repeat})
	}
	if len(plan.Findings) > 0 {
		return plan, nil
	}
	return plan, answer.fill(func(w io.Writer) error { return plan.WriteCluster(w, filepath.Dir(f.output)) })
}
