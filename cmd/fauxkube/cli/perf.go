package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/schedulerperf"
)

// perfFlags are the flags of perf.
type perfFlags struct {
	tests, workloads, labels []string
	topic                    string
	seed                     oneSeed
	list, skip               bool
	toolFlags
	// unwritten says which files of --report-dir could not be written.
	unwritten error
	// inputs is a hash of all files that were read.
	inputs hash.Hash
}

func (a *app) perfCommand() *cobra.Command {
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
Workloads that need Go code, such as those for dynamic resource allocation, are refused; --skip-refused skips them.

Each workload gets two throughputs. Simulated pods per second follow from the cost model, and repeat with the seed. Host
pods per second are the speed of the simulator on your machine. Upstream's thresholds are shown next to the host figure,
for information only.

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
		RunE: func(c *cobra.Command, args []string) error { return a.perf(c.Context(), f, args) },
	}
	if err := f.seed.Set("1"); err != nil {
		panic(err)
	}
	flags := c.Flags()
	f.addTools(c, a.perfTools())
	f.own(flags, schedulerPerf, func() {
		flags.StringSliceVar(&f.tests, "test", nil, "run only the test cases with these `NAMES`; * is a wildcard")
		flags.StringSliceVar(&f.workloads, "workload", nil, "run only the workloads with these `NAMES`; * is a wildcard")
		flags.StringSliceVar(&f.labels, "label", nil, "run only the workloads with these `LABELS`; a leading - excludes a label")
		flags.StringVar(&f.topic, "topic", "", "`NAME` under which upstream runs this folder, which selects the thresholds (default: the folder's name)")
		flags.BoolVar(&f.list, "list", false, "list the workloads and their labels instead of running them")
		flags.BoolVar(&f.skip, "skip-refused", false, "skip the workloads that Fauxkube cannot run, and say why")
	})
	flags.Var(&f.seed, "seed", "`SEED` of all runs")
	flags.Var(&f.batch.shard, "shard", shardUsage)
	f.batch.addJournal(flags)
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "do not show progress")
	c.MarkFlagsMutuallyExclusive("quiet", "verbose")
	c.MarkFlagsMutuallyExclusive("seed", "seeds")
	return c
}

// perfJob is a workload to run.
type perfJob struct {
	config   string
	testCase *schedulerperf.Case
	workload *schedulerperf.Workload
	run      *schedulerperf.Run
}

func (j perfJob) name() string { return j.testCase.Name + "/" + j.workload.Name }

// perf is the verb. The kind of file decides how it goes on.
func (a *app) perf(ctx context.Context, f *perfFlags, configs []string) error {
	tool, files, err := f.toolOf(configs)
	if err == nil {
		err = f.checkOwners(a.command.Flags(), tool, configs[0])
	}
	if tool != nil && err == nil {
		return a.perfWithTool(ctx, f, tool, files)
	}
	return a.perfScheduler(ctx, f, configs, err)
}

// perfScheduler runs cases of scheduler_perf, unless the command line was refused. The findings are written whatever happens.
func (a *app) perfScheduler(ctx context.Context, f *perfFlags, configs []string, refusal error) error {
	if f.list && refusal == nil {
		jobs, err := f.find(configs)
		if err != nil {
			return err
		}
		return a.listPerf(jobs)
	}
	files, err := (&summaryFlags{findings: f.results.findings, junit: f.results.junit}).create(a)
	if err != nil {
		return err
	}
	defer files.discard()
	file, err := a.create("--json", f.results.json)
	if err != nil {
		return err
	}
	defer file.discard()
	summary := a.newSummary()
	var results []*schedulerperf.Result
	if err = refusal; err == nil {
		results, err = a.runPerf(ctx, f, configs, summary)
	}
	if ctx.Err() != nil {
		err = errInterrupted
	}
	if err != nil {
		aborted(summary, err)
	}
	if len(results) > 0 {
		err = errors.Join(err, presentPerf(a.out, results), file.write(schedulerperf.JSON(results...)))
	}
	a.printNotes(slices.DeleteFunc(slices.Clone(summary.Notes), func(n reports.Note) bool { return n.Code == codeWorkloadRefused }))
	return cmp.Or(f.batch.saved(errors.Join(err, files.write(summary))), verdictError(summary))
}

// find reads the configurations and selects workloads.
func (f *perfFlags) find(configs []string) ([]perfJob, error) {
	var jobs []perfJob
	f.inputs = sha256.New()
	read := func(name string) ([]byte, error) {
		data, err := format.ReadFile(filepath.FromSlash(name))
		fmt.Fprintf(f.inputs, "%q %q\n", name, data)
		return data, err
	}
	for _, config := range configs {
		if info, err := os.Stat(config); err == nil && info.IsDir() {
			config = filepath.Join(config, "performance-config.yaml")
		}
		cases, err := schedulerperf.Load(filepath.ToSlash(config), read)
		if err != nil {
			return nil, err
		}
		for _, c := range cases {
			for i := range c.Workloads {
				w := &c.Workloads[i]
				if matchesAny(f.tests, c.Name) && matchesAny(f.workloads, w.Name) && c.Selected(w, f.labels) {
					jobs = append(jobs, perfJob{config: config, testCase: c, workload: w})
				}
			}
		}
	}
	if len(jobs) == 0 {
		return nil, errors.New("no workload of that test, name and label; --list without them names all")
	}
	return jobs, nil
}

// matchesAny reports whether a name is one of the patterns; no patterns match every name.
func matchesAny(patterns []string, name string) bool {
	for _, p := range patterns {
		parts := strings.Split(p, "*")
		for i := range parts {
			parts[i] = regexp.QuoteMeta(parts[i])
		}
		if regexp.MustCompile("^" + strings.Join(parts, ".*") + "$").MatchString(name) {
			return true
		}
	}
	return len(patterns) == 0
}

func (a *app) listPerf(jobs []perfJob) error {
	w := tabwriter.NewWriter(a.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "TEST\tWORKLOAD\tLABELS")
	for _, j := range jobs {
		labels := append(append([]string{}, j.testCase.Labels...), j.workload.Labels...)
		fmt.Fprintf(w, "%s\t%s\t%s\n", j.testCase.Name, j.workload.Name, strings.Join(labels, ","))
	}
	return w.Flush()
}

// presentPerf prints a line for each measurement.
func presentPerf(out io.Writer, results []*schedulerperf.Result) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\tSIMULATED pods/s\t\t\tHOST pods/s\t\t\tTHRESHOLD")
	fmt.Fprintln(w, "MEASUREMENT\tAVERAGE\tP50\tP99\tAVERAGE\tP50\tP99\t(host clock, informative)")
	for _, r := range results {
		for _, item := range r.Items {
			if item.Labels["Metric"] != schedulerperf.SimulatedThroughput {
				continue
			}
			name := item.Labels["Name"]
			fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", strings.TrimPrefix(name, schedulerperf.NamePrefix), figures(item.Data), figures(hostFigures(r, name)), verdictOf(r, name))
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintln(out, `
SIMULATED: the virtual clock, by the cost model; repeats with the seed. HOST: what this simulator takes on this machine.
Thresholds are upstream's, for host throughput on its own machines: information, no run fails by them.`)
	return err
}

func hostFigures(r *schedulerperf.Result, name string) map[string]float64 {
	for _, item := range r.Items {
		if item.Labels["Metric"] == schedulerperf.Throughput && item.Labels["Name"] == name {
			return item.Data
		}
	}
	return nil
}

func figures(data map[string]float64) string {
	if len(data) == 0 {
		return "-\t-\t-"
	}
	return fmt.Sprintf("%.0f\t%.0f\t%.0f", data["Average"], data["Perc50"], data["Perc99"])
}

func verdictOf(r *schedulerperf.Result, name string) string {
	var words []string
	for _, v := range r.Verdicts {
		if v.Name != name {
			continue
		}
		sign, word := ">", "met"
		if v.ExpectLower {
			sign = "<"
		}
		switch {
		case v.Missing != "":
			word = v.Missing
		case !v.Met():
			word = "not met"
		}
		what := fmt.Sprintf("%s %g: %s", sign, v.Threshold, word)
		if v.Metric != schedulerperf.Throughput || v.Bucket != "Average" {
			what = v.Metric + " " + v.Bucket + " " + what
		}
		words = append(words, what)
	}
	if len(words) == 0 {
		return "-"
	}
	return strings.Join(words, "; ")
}
