package cli

import (
	"context"
	"encoding/json"
	"errors"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/sim"
)

func (a *app) drillCommand() *cobra.Command {
	f := &runFlags{}
	jsonPath := ""
	c := &cobra.Command{
		Use:   "drill -f MANIFEST...",
		Short: "Find out what your manifests survive: lost nodes and zones, drains, roll-outs",
		Long: `Apply manifests to a simulated cluster of --nodes nodes. When everything is ready, try the loss of each node that runs
the application, of each zone and of the store's leader, a drain of each node, and a roll-out of each workload. Each trial
is a run of its own from the same start.

The table shows the worst trial of each kind: the lowest number of replicas that could serve at a time, and when all
could again. Below it is what to change, with the field and the reason.

Exit status: 0 every workload recovered from every trial; 1 one never became ready, did not recover, blocked a drain, never
finished a roll-out, or lost all of several replicas at once, or nothing was tried; 2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube drill -f app.yaml
  fauxkube drill -f app.yaml --nodes 6 --json drill.json`,
		Args: exactly(0, "-f MANIFEST and no arguments"),
		RunE: func(c *cobra.Command, _ []string) error { return a.drill(c.Context(), f, jsonPath) },
	}
	f.addManifests(c.Flags())
	f.addNamespace(c.Flags())
	c.Flags().Var((*oneSeed)(&f.seeds), "seed", "`SEED` of all runs (default 1)")
	c.Flags().StringVar(&jsonPath, "json", "", "write the result as JSON to `FILE`, or - for standard output")
	return c
}

// drill is the verb.
func (a *app) drill(ctx context.Context, f *runFlags, jsonPath string) error {
	if len(f.manifests) == 0 {
		return errors.New("drill requires -f MANIFEST; see `fauxkube drill --help`")
	}
	out, err := a.create("--json", jsonPath)
	if err != nil {
		return err
	}
	defer out.discard()
	sources, err := a.manifestSource(f)
	if err != nil {
		return err
	}
	result, err := a.runDrill(ctx, sources[0], seedsOf(sources[0], f.seeds)[0], f.changes.words())
	if ctx.Err() != nil {
		return errInterrupted
	}
	if err != nil {
		return err
	}
	data, err := json.MarshalIndent(result, "", "  ")
	if err != nil {
		return err
	}
	if err := errors.Join(out.write(append(data, '\n')), result.WriteTerminal(a.out, a.layout(false, false))); err != nil {
		return err
	}
	if result.Failed() {
		return errFailed
	}
	return nil
}

// runDrill turns panics of simulated code and livelocks into a *bugError.
func (a *app) runDrill(ctx context.Context, s source, seed uint64, flags []string) (result *drill.Result, err error) {
	j := newJob(s, scenarios.Options{Seed: seed})
	j.options.Repeat = layout.Command(slices.Concat([]string{"fauxkube", "drill"}, s.words, []string{"--seed", uintText(seed)}, flags)...)
	var current *sim.Simulation
	defer func() {
		var livelock *sim.LivelockError
		if value := recover(); value != nil {
			err = newBug(j, current, value, debug.Stack())
		} else if errors.As(err, &livelock) {
			err = newBug(j, current, livelock, nil)
		}
	}()
	return drill.Run(ctx, s.scenario, drill.Options{Seed: seed, Repeat: j.options.Repeat, Started: func(s *sim.Simulation) {
		if current = s; a.started != nil {
			a.started(s)
		}
	}})
}
