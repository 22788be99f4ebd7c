package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/compare/tune"
)

// tuneFlags are the flags of tune.
type tuneFlags struct {
	options tune.Options
	twin    twinFlags
	seed    seeds
	jobs    count
	output  string
}

func (a *app) tuneCommand() *cobra.Command {
	f := &tuneFlags{}
	c := &cobra.Command{
		Use:   "tune (--cluster FILE | SCENARIO) [--minimize METRIC] [--require CONSTRAINT]... [-o FILE]",
		Short: "Search for a better configuration of the scheduler",
		Long: `Search scoring strategies, resource weights and plugin weights of kube-scheduler for the best value of a metric, on
the nodes and pods of your cluster or on a scenario. The winner is then compared with today's configuration on seeds
that the search has not seen. Its KubeSchedulerConfiguration is written only if it is also better on those seeds and
meets the constraints. -o writes it to a file, and --verbose prints it.

A constraint is METRIC<=LIMIT or METRIC>=LIMIT. The limit is a number, today, today+N or today+N%. A configuration never
wins if it fails a run or leaves more pods without a node than today's. On an imported cluster, the
constraints single_node_workloads<=today and single_zone_workloads<=today apply unless you give others for these
metrics. See fauxkube help tune.

Exit status: 0 a better configuration was confirmed; 1 nothing is better, or the winner was not confirmed, and no
configuration is written; 2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube tune --cluster cluster.json.gz -o scheduler.yaml
  fauxkube tune --cluster cluster.json.gz --minimize nodes_used --require 'unplaced<=0' --require 'node_concentration<=today+5'
  fauxkube tune packing --today mine.yaml --maximize packing_density --budget 600`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeOneScenario,
		RunE:              func(c *cobra.Command, args []string) error { return tuneAndWrite(c.Context(), a, f, args) },
	}
	flags := c.Flags()
	f.twin.add(c)
	flags.StringVar(&f.options.Minimize, "minimize", "", "`METRIC` to make as low as possible (default: the one that compare ranks by)")
	flags.StringVar(&f.options.Maximize, "maximize", "", "`METRIC` to make as high as possible")
	flags.StringArrayVar(&f.options.Require, "require", nil, "`CONSTRAINT` that the result must meet, such as 'unplaced<=0'; can be repeated")
	flags.IntVar(&f.options.Budget, "budget", tune.DefaultBudget, "largest `NUMBER` of runs")
	flags.Var((*oneSeed)(&f.seed), "seed", "`SEED` of the search, and the first seed of its runs (default 1)")
	flags.Var(&f.jobs, "jobs", "`NUMBER` of parallel runs (default: one for each processor)")
	flags.StringVarP(&f.output, "output", "o", "", "write the confirmed KubeSchedulerConfiguration to `FILE`, or - for standard output")
	c.MarkFlagsMutuallyExclusive("minimize", "maximize")
	return c
}

// tuneAndWrite is the verb. The findings are written whatever happens.
func tuneAndWrite(ctx context.Context, a *app, f *tuneFlags, args []string) error {
	files, err := openResult(a)
	if err != nil {
		return err
	}
	defer files.discard()
	summary := a.newSummary()
	configuration, err := a.create("--output", f.output)
	if err != nil {
		return files.abort(summary, err)
	}
	defer configuration.discard()
	found, err := runTune(ctx, a, f, args)
	if err != nil && ctx.Err() != nil && !errors.As(err, new(*batch.Bug)) {
		err = errInterrupted
	}
	if found == nil {
		return files.abort(summary, err)
	}
	summary.Tallies = append(summary.Tallies, tuningTally(found))
	s := found.Sheet()
	err = errors.Join(err, saveConfiguration(configuration, found, s))
	return cmp.Or(errors.Join(err, files.write(result{sheet: s, summary: summary, json: found.WriteJSON}.endedBy(err))), verdictError(summary))
}

// saveConfiguration writes a confirmed configuration to a file, which may be nil, and says so in the sheet.
func saveConfiguration(file *output, r *tune.Result, s *sheet.Sheet) error {
	switch improved := r.Outcome == tune.Improved; {
	case improved && file == nil:
		s.Next = append(s.Next, sheet.Fact{Label: "next", Text: "-o FILE writes the configuration"})
	case improved:
		if err := file.fill(r.WriteConfiguration); err != nil {
			return err
		}
		s.Next = append(s.Next, sheet.Fact{Text: "the configuration was written to " + file.path})
	case file != nil:
		s.Next = append(s.Next, sheet.Fact{Text: "nothing was written to " + file.path})
	}
	return nil
}

// tuningTally returns the findings and notes of a search.
func tuningTally(r *tune.Result) *reports.Tally {
	t := &reports.Tally{Name: r.Scenario, Runs: r.Runs, Findings: []*reports.Tallied{}, Notes: r.Notes}
	if r.Outcome == tune.NothingBetter || r.Outcome == tune.NotConfirmed {
		t.Findings = append(t.Findings, &reports.Tallied{Finding: reports.Finding{Source: reports.SourceRun, Code: r.Outcome, Object: r.Scenario, Message: r.Conclusion}})
	}
	t.Findings = append(t.Findings, r.Findings...)
	return t
}

func runTune(ctx context.Context, a *app, f *tuneFlags, args []string) (*tune.Result, error) {
	if args = f.twin.arguments(args); len(args) == 0 {
		return nil, errors.New("tune requires --cluster FILE or a SCENARIO; see `fauxkube tune --help`")
	}
	found, err := f.twin.load(a, args[0])
	if err != nil {
		return nil, err
	}
	if len(found) != 1 {
		return nil, fmt.Errorf("%s has %d scenarios: tune takes one", args[0], len(found))
	}
	o := f.options
	if o.Budget < 1 {
		return nil, fmt.Errorf("--budget: want at least %d runs", tune.MinBudget)
	}
	o.Today, o.Placement, o.Seed, o.Jobs, o.Started = f.twin.today, f.twin.placement(), append(f.seed, 1)[0], int(f.jobs), a.started
	count, ended := batch.Begin(ctx, batch.Stage{Unit: "run", Total: o.Budget}), 0
	o.Ended = func() {
		ended++
		count(ended)
	}
	return tune.Run(batch.WithoutStages(ctx), found[0], o)
}
