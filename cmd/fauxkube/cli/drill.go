package cli

import (
	"cmp"
	"context"
	"errors"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// drillFlags are the flags of drill.
type drillFlags struct {
	runFlags
	json    string
	summary summaryFlags
}

func (a *app) drillCommand() *cobra.Command {
	f := &drillFlags{}
	c := &cobra.Command{
		Use:   "drill (-f MANIFEST... | -k FOLDER | --chart FOLDER)",
		Short: "Find out what your manifests survive: lost nodes and zones, drains, roll-outs",
		Long: `Apply manifests to a simulated cluster of --nodes nodes. When everything is ready, try the loss of each node that runs
the application, of each zone and of the store's leader, a drain of each node, and a roll-out of each workload. Each trial
is a run of its own from the same start.

The table shows the worst trial of each kind: the lowest number of replicas that could serve at a time, and when all
could again. Below it is what to change, with the field and the reason. A workload that --accept-unready names is tried and
shown, but fails the drill only if it blocks a drain.

Exit status: 0 every workload recovered from every trial; 1 one never became ready, did not recover, blocked a drain, never
finished a roll-out, or lost all of several replicas at once, or nothing was tried; 2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube drill -f app.yaml
  fauxkube drill -f app.yaml --nodes 6 --json drill.json`,
		Args: exactly(0, "-f MANIFEST and no arguments"),
		RunE: func(c *cobra.Command, _ []string) error { return a.drill(c.Context(), f) },
	}
	f.addManifests(c.Flags())
	f.addNamespace(c.Flags())
	c.Flags().Var((*oneSeed)(&f.seeds), "seed", "`SEED` of all runs (default 1)")
	c.Flags().StringVar(&f.json, "json", "", "write the result as JSON to `FILE`, or - for standard output")
	f.summary.add(c.Flags())
	f.batch.add(c.Flags())
	return c
}

// drill is the verb. The findings are written whatever happens.
func (a *app) drill(ctx context.Context, f *drillFlags) error {
	files, err := f.summary.create(a)
	if err != nil {
		return err
	}
	defer files.discard()
	out, err := a.create("--json", f.json)
	if err != nil {
		return err
	}
	defer out.discard()
	summary := a.newSummary()
	name, result, err := a.runDrill(ctx, f)
	if ctx.Err() != nil {
		err = errInterrupted
	}
	if result != nil {
		summary.Tallies = append(summary.Tallies, &reports.Tally{Name: name, Runs: result.Trials + 1, Findings: result.Findings, Notes: result.Notes})
	}
	if err != nil {
		aborted(summary, err)
	}
	err = errors.Join(err, files.write(summary))
	if result != nil {
		err = errors.Join(err, out.fill(result.WriteJSON), result.WriteTerminal(a.out, a.layout(false, false)))
	}
	return cmp.Or(f.batch.saved(err), verdictError(summary))
}

// runDrill returns the name of the manifests' scenario, and what drill.Run returns.
func (a *app) runDrill(ctx context.Context, f *drillFlags) (string, *drill.Result, error) {
	if !f.hasManifests() {
		return "", nil, errors.New("drill requires -f MANIFEST; see `fauxkube drill --help`")
	}
	sources, err := a.manifestSource(&f.runFlags)
	if err != nil {
		return "", nil, err
	}
	first := newJob(sources[0], scenarios.Options{Seed: seedsOf(sources[0], f.seeds)[0]})
	o := drill.Options{
		Seed: first.options.Seed, GetFlags: first.options.GetFlags, Started: a.started, Batch: f.batch.options(),
		Repeat: layout.Command(append([]string{"fauxkube", "drill"}, first.options.GetFlags...)...),
	}
	o.Batch.Jobs = cmp.Or(o.Batch.Jobs, runtime.GOMAXPROCS(0))
	if o.Batch.Journal != "" {
		o.Batch.Head = batch.NewHead("drill", "", inputsOf([]job{first}))
	}
	result, err := drill.Run(ctx, first.scenario, o)
	return first.scenario.Metadata.Name, result, err
}
