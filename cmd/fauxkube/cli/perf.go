package cli

import (
	"cmp"
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/perf"
)

// perfFlags are the flags of perf.
type perfFlags struct {
	scheduler perf.Scheduler
	list      bool
	toolFlags
	// unwritten says which files of --report-dir could not be written.
	unwritten error
}

func perfCommand(a *app) *cobra.Command {
	f := &perfFlags{}
	c := &cobra.Command{
		Use:   "perf CONFIG...",
		Short: "Run benchmarks of ClusterLoader2, kube-burner and scheduler_perf",
		Long: `Run a configuration of ClusterLoader2, kube-burner or scheduler_perf unchanged. The tool is recognised by the content of
the file. Everything is read and checked before anything runs.

ClusterLoader2 and kube-burner: CONFIG is a test or a suite of ClusterLoader2, a configuration of kube-burner, or a
folder with a config.yaml. Each test runs on its own cluster, with the same checks, reports and baselines as a scenario.
The cluster resembles those of SIG Scalability's jobs, unless you give --cluster. ClusterLoader2's templates get the
variables of --testoverrides, and the environment variables that begin with CL2_.

Measurements are compared with their thresholds, and --report-dir writes them in the tool's own formats. Those that
cannot be simulated are listed as not measured. If one of them could make the real tool fail, such as an alert, the
verdict is "not decided" unless --accept-unchecked names it.

scheduler_perf: CONFIG is a performance-config.yaml from test/integration/scheduler_perf in kubernetes/kubernetes, or
its folder. Workloads run one after another, each on its own control plane. As upstream, the nodes have no kubelets.
Workloads that need Go code, or a feature that is not simulated, are refused; --skip-refused skips them.

Each workload gets two throughputs. Simulated pods per second follow from the cost model, and repeat with the seed. Host
pods per second are the speed of the simulator on your machine. Upstream's thresholds are shown next to the host figure,
for information only. --json writes the figures as DataItems for perf-dash.

Exit status: 0 everything ran and held; 1 something did not, or was not checked; 2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube perf clusterloader2/testing/load/config.yaml --nodes 100 --report-dir results
  fauxkube perf clusterloader2/testing/density --testoverrides mine.yaml --baseline main.json
  fauxkube perf misc/performance-config.yaml --label short
  fauxkube perf misc affinity topology_spreading --label performance --json items.json
  fauxkube perf misc --test SchedulingBasic --workload 5000Nodes_10000Pods
  fauxkube perf misc --list`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("perf requires at least one configuration, or its folder; see `fauxkube perf --help`")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			f.scheduler.Splits = isVerbose(c) || c.Flags().Changed("html") // They lower the throughput in real time.
			return runPerf(c.Context(), a, f, args)
		},
	}
	f.seeds = seeds{1}
	flags := c.Flags()
	f.addTools(c, perfTools(a))
	f.own(flags, schedulerPerf, func() {
		flags.StringSliceVar(&f.scheduler.Tests, "test", nil, "run only the test cases with these `NAMES`; * is a wildcard")
		flags.StringSliceVar(&f.scheduler.Workloads, "workload", nil, "run only the workloads with these `NAMES`; * is a wildcard")
		flags.StringSliceVar(&f.scheduler.Labels, "label", nil, "run only the workloads with these `LABELS`; a leading - excludes a label")
		flags.StringVar(&f.scheduler.Topic, "topic", "", "`NAME` under which upstream runs this folder, which selects the thresholds (default: the folder's name)")
		flags.BoolVar(&f.list, "list", false, "list the workloads and their labels instead of running them")
		flags.BoolVar(&f.scheduler.SkipRefused, "skip-refused", false, "skip the workloads that Fauxkube cannot run, and say why")
	})
	flags.Var(&f.seeds, "seeds", "")
	flags.Var(&f.batch.shard, "shard", shardUsage)
	f.batch.addJournal(flags)
	return c
}

// runPerf is the verb. The kind of file decides how it goes on.
func runPerf(ctx context.Context, a *app, f *perfFlags, configs []string) error {
	tool, files, err := f.toolOf(configs)
	if err == nil {
		err = f.checkOwners(a.command.Flags(), tool, configs[0])
	}
	if tool != nil && err == nil {
		return perfWithTool(ctx, a, f, tool, files)
	}
	return perfScheduler(ctx, a, f, configs, err)
}

// perfScheduler runs cases of scheduler_perf, unless the command line was refused. The findings are written whatever happens.
func perfScheduler(ctx context.Context, a *app, f *perfFlags, configs []string, refusal error) error {
	if f.scheduler.Configs, f.scheduler.Seed = configs, f.seeds[0]; refusal == nil && len(f.seeds) > 1 {
		refusal = errors.New("--seeds: scheduler_perf takes one seed: choose it with --seed N")
	}
	if refusal == nil && len(a.programs) > 0 {
		refusal = errors.New("--program: scheduler_perf runs no containers")
	}
	if refusal == nil && a.controlPlane.Scheduler != "" {
		refusal = cluster.OnlyModel("scheduler_perf, which measures the scheduler's simulated computation,", foreign.Scheduler)
	}
	if f.list && refusal == nil {
		rows, err := f.scheduler.List()
		if err != nil {
			return err
		}
		return printColumns(a.out, rows)
	}
	w, err := openResult(a)
	if err != nil {
		return err
	}
	defer w.discard()
	summary := a.newSummary()
	if refusal != nil {
		return w.abort(summary, refusal)
	}
	r, err := f.scheduler.Run(ctx, f.batch.options(), a.progress.Note)
	if ctx.Err() != nil {
		err = errInterrupted
	}
	if r == nil {
		return w.abort(summary, err)
	}
	r.Notes = append(r.Notes, a.seedWarning(f.seeds)...)
	summary.Tallies, summary.Notes = append(summary.Tallies, r.Tallies...), r.Notes
	if !r.HasFigures() { // Earlier figures stay in their file.
		w.files["json"].discard()
		delete(w.files, "json")
	}
	found := result{sheet: r.Sheet(), summary: summary, json: r.WriteJSON}.endedBy(err)
	return cmp.Or(errors.Join(f.batch.saved(errors.Join(err, w.save(found))), printSheet(a, found.sheet)), verdictError(summary))
}
