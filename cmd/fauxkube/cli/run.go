package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/openmetrics"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

// runFlags are the flags of run.
type runFlags struct {
	manifestFlags
	nodes            count
	namespace        string
	createNamespaces bool
	retry            bool
	inline           bool // puts the manifests into the scenario
	changes

	seeds    seeds
	duration duration
	mode     mode

	batch   batchFlags
	trace   string
	metrics string
	explain []string
	restore string
	record  string
	replay  string
	vary    []string
	stubs   string
	from    fromFlag
	// operators is a flag of drill only.
	operators string
	splits    bool
	pods      bool

	noExperiments bool
}

func (a *app) runCommand() *cobra.Command {
	f := &runFlags{}
	f.varies = true
	c := &cobra.Command{
		Use:   "run (SCENARIO | -f MANIFEST... | -k FOLDER | --chart FOLDER | --cluster FILE)",
		Short: "Run a scenario, or your manifests on a default cluster",
		Long: `Run a scenario. SCENARIO is a file, a name from fauxkube list, or - for standard input. It runs with each of its seeds
in turn, unless you give --seed or --seeds.

With -f, no scenario is needed. The manifests are applied to a cluster of --nodes nodes. The run holds if everything in
them becomes ready, and otherwise says why not. The manifests can come from a running cluster:
  kubectl get deployments,services,configmaps -A -o yaml | fauxkube run --create-namespaces -f -

-k builds a kustomization as kubectl does. --chart renders a Helm chart with the helm on your PATH, and installs it with its
hooks. Both can be combined with -f, and take the same flags as -f. Nothing is downloaded.

--cluster starts from your own cluster, as import or kubectl has saved it. Its nodes replace those of a scenario, and
manifests are applied over its objects. Without a scenario or manifests, ten minutes pass without any step. See help twin.

--set changes a setting of Kubernetes, as in --set controllerManager.node-monitor-grace-period=20s. fauxkube list
settings shows them all. It also takes nodes, replicas, rate, and any field of the scenario by its path.

--vary runs the scenario with each of several values of one such name, e.g. --vary nodes=100,500,1000. It gives curves of
latency and convergence, and the value at which each expectation and measure breaks. Given twice, it runs every
combination of the two names, and gives grids. See help sweep.

A scenario with spec.vary runs with each combination of the values there. --set or --vary replaces the values of a name.

An object that is not ready when the run ends fails the run unless --accept-unready names it. So does an object on which
no simulated component acts, such as an operator's custom object, unless --accept-inactive names its kind.

The output begins with the verdict, followed by one finding for each cause. Its last line is the digest, a hash of
everything that happened. Runs with equal digests are identical. An interrupt stops the run and prints the result so far.

Exit status: 0 everything held; 1 something did not hold, or never became ready; 2 bad files or flags; 3 a bug of
Fauxkube; 130 interrupted.`,
		Example: `  fauxkube run quickstart
  fauxkube run quickstart --seeds 1-20 --quiet
  fauxkube run quickstart --set controllerManager.node-monitor-grace-period=20s
  fauxkube run scale-up --vary nodes=1,2,10 --html sweep.html
  fauxkube run -f app.yaml --nodes 10
  fauxkube run -f app.yaml --cluster cluster.json.gz
  fauxkube run -k overlays/production -n shop
  fauxkube run --chart charts/shop --values production.yaml -n shop
  fauxkube run my-scenario.yaml --seed 7 --json report.json --trace run.trace`,
		ValidArgsFunction: completeOneScenario,
		RunE: func(c *cobra.Command, args []string) error {
			if f.splits, f.pods = a.showsSplits(c), wantsPods(c); len(f.vary) > 0 {
				return a.sweep(c.Context(), f, args)
			}
			return a.run(c.Context(), f, args)
		},
	}
	f.add(c)
	c.Flags().StringArrayVar(&f.vary, "vary", nil, varyUsage)
	c.Flags().StringVar(&f.restore, "restore", "", "start from the snapshot of etcd in `FILE`; see etcd snapshot")
	c.Flags().StringVar(&f.record, "record", "", "write what real controllers send to `FILE`, for --replay; it can contain Secrets")
	a.addSecondRuns(c.Flags())
	f.addStubs(c.Flags())
	c.MarkFlagsMutuallyExclusive("vary", "stubs")
	c.MarkFlagsMutuallyExclusive("vary", "record", "replay")
	c.MarkFlagsMutuallyExclusive("journal", "record", "replay")
	addPodsCSV(c)
	return c
}

// add adds the flags that run shares with etcd snapshot restore.
func (f *runFlags) add(c *cobra.Command) {
	f.addSource(c)
	flags := c.Flags()
	flags.Var(&f.seeds, "seeds", "`SEEDS` to run instead of the scenario's, such as 1-20 or 1-3,7")
	f.batch.add(flags)
	addNoExperiments(flags, &f.noExperiments)
	flags.Lookup("jobs").Usage = "`NUMBER` of parallel runs (default: 1; with --vary, one for each processor)"
	flags.StringVar(&f.trace, "trace", "", "write every event of the simulator to `FILE`; see trace")
	flags.StringVar(&f.metrics, "openmetrics", "", "write all metrics to `FILE` every 15 simulated seconds, for import into Prometheus; see help reports")
	flags.StringArrayVar(&f.explain, "explain", nil, "explain every scheduling decision about this `POD`: NAMESPACE/NAME, or a pattern such as web-*; can be repeated")
	c.MarkFlagsMutuallyExclusive("seed", "seeds")
	c.MarkFlagsMutuallyExclusive("journal", "trace")
	c.MarkFlagsMutuallyExclusive("journal", "openmetrics")
}

// addSource adds the flags that say what is run: run and log share them.
func (f *runFlags) addSource(c *cobra.Command) {
	flags := c.Flags()
	f.addManifests(flags)
	f.addNamespace(flags)
	flags.Var((*oneSeed)(&f.seeds), "seed", "`SEED` to use instead of the scenario's")
	f.addReplay(flags)
	flags.Var(&f.duration, "duration", "simulated `TIME` after which the run ends")
	flags.Var(&f.mode, "mode", modeUsage)
	completeChoices(c, "mode", sim.Benchmark.String(), sim.Hunt.String())
}

// addAccepted adds the flags that excuse objects, or say when they are ready.
func (l *changes) addAccepted(flags *pflag.FlagSet) {
	flags.StringSliceVar(&l.acceptInactive, "accept-inactive", nil, "allow objects of these `KINDS` without simulating or checking them, such as NetworkPolicy,Ingress")
	flags.StringSliceVar(&l.acceptUnready, "accept-unready", nil, "`OBJECTS` that may be unready when the run ends, such as deployment/default/web,pod/default/job-*")
	flags.StringArrayVar(&l.readyWhen, "ready-when", nil, readyWhenUsage)
}

// addNamespace is apart from addManifests because get and describe have kubectl's --namespace.
func (f *runFlags) addNamespace(flags *pflag.FlagSet) {
	flags.StringVarP(&f.namespace, "namespace", "n", "", "`NAMESPACE` of the manifests' objects, with -f")
}

// addManifests adds the flags about manifests and the cluster on which they are tried, which run shares with drill, get and describe.
func (f *runFlags) addManifests(flags *pflag.FlagSet) {
	f.addOrigins(flags)
	flags.Var(&f.nodes, "nodes", fmt.Sprintf("`NUMBER` of nodes, with -f (default %d)", defaultNodes))
	flags.BoolVar(&f.createNamespaces, "create-namespaces", false, "create the namespaces that no manifest creates, with -f")
	flags.BoolVar(&f.retry, "retry", false, "apply the manifests again while a webhook cannot be called, such as that of an operator which is starting, with -f")
	flags.BoolVar(&f.externalControlPlane, "external-control-plane", false, "simulate a managed control plane, whose hosts are not Nodes, as on EKS, GKE and AKS")
	flags.StringSliceVar(&f.csiDrivers, "csi-drivers", nil, "`NAMES` of the CSI drivers that your StorageClasses need, such as ebs.csi.aws.com")
	flags.BoolVar(&f.skipUnknownKinds, "skip-unknown-kinds", false, "leave out objects of kinds that the simulated API server does not know, and list them")
	f.addAccepted(flags)
	f.addSettings(flags)
}

// run is the verb: find, prepare, run, render. The files are written whatever happens: an old one, or none, could be taken
// for a success.
func (a *app) run(ctx context.Context, f *runFlags, args []string) error {
	files, err := openResult(a, podsFormat)
	if err != nil {
		return err
	}
	defer files.discard()
	traceFile, err := a.create("--trace", f.trace)
	if err != nil {
		return err
	}
	defer traceFile.discard()
	metricsFile, err := a.create("--openmetrics", f.metrics)
	if err != nil {
		return err
	}
	defer metricsFile.discard()
	recordFile, err := a.createRecording(f)
	if err != nil {
		return err
	}
	defer recordFile.discard()
	stubs, err := openStubs(a, f)
	if err != nil {
		return err
	}
	defer stubs.discard()
	jobs, err := a.runJobs(f, args)
	if err != nil {
		runs := nothingRan(append(args, f.inputs()...), err)
		return errors.Join(err, saveRuns(files, wording.SuiteSheet(runs), a.summarize(runs, nil), runs, nil))
	}
	if a.split.Sharding() {
		return a.executeShard(ctx, f.batch.options(), jobs)
	}
	if traceFile != nil {
		jobs[0].options.Trace = traceFile
	}
	if recordFile != nil {
		jobs[0].recordTo(recordFile)
	}
	var recorder *openmetrics.Recorder
	if metricsFile != nil {
		recorder = jobs[0].scrape()
	}
	runs, notes, err := a.runEach(ctx, jobs, f)
	written, unwritten := stubs.write(missingInRuns(runs))
	summary := a.summarize(runs, slices.Concat(a.seedWarning(f.seeds), notes, written))
	if err == nil {
		err = printRuns(a, runs, summary.Notes, nil)
	}
	saved := f.batch.saved(saveRuns(files, sheetOfRuns(runs, summary.Notes, nil), summary, runs, nil))
	if err = errors.Join(err, traceFile.commit(), metricsFile.fill(recorder.Write), saved, unwritten); err != nil {
		return err
	}
	if err = verdictError(summary); err != nil && ctx.Err() != nil {
		return errInterrupted
	}
	return err
}

// seedWarning returns a note if --seeds is one number. For run and test that is one seed, but for hunt and compare a number of seeds.
func (a *app) seedWarning(asked seeds) []reports.Note {
	if !a.command.Flags().Changed("seeds") || len(asked) != 1 || asked[0] < 2 {
		return nil
	}
	return []reports.Note{{Kind: reports.Remark, Code: codeOneSeed, Message: fmt.Sprintf("only seed %d runs; --seeds 1-%[1]d runs %[1]d seeds", asked[0])}}
}

// runJobs prepares everything that is to run.
func (a *app) runJobs(f *runFlags, args []string) ([]job, error) {
	sources, err := a.runSources(f, args)
	if err != nil {
		return nil, err
	}
	if err := f.seedOfReplay(); err != nil {
		return nil, err
	}
	if f.metrics != "" {
		for i := range sources {
			sources[i].simulateEverything()
		}
	}
	jobs, err := f.jobs(sources)
	if f.replay != "" && len(jobs) > 1 {
		return nil, fmt.Errorf("--replay repeats one run, and this would be %d", len(jobs))
	}
	for flag, path := range map[string]string{"--trace": f.trace, "--openmetrics": f.metrics, "--record": f.record} {
		if err == nil && path != "" && len(jobs) > 1 {
			return nil, fmt.Errorf("%s records one run, and this would be %d: add --seed N", flag, len(jobs))
		}
	}
	return jobs, err
}

// runSources loads what the arguments or -f name.
func (a *app) runSources(f *runFlags, args []string) ([]source, error) {
	switch {
	case f.hasManifests() && len(args) > 0:
		return nil, f.bothError(args[0])
	case f.hasManifests():
		return a.manifestSource(f)
	case f.cluster != "" && len(args) == 0:
		return a.clusterSource(f, leftAlone)
	case len(args) != 1:
		return nil, fmt.Errorf("%s requires a SCENARIO or -f MANIFEST, got %d arguments; see `%s --help`",
			a.command.Name(), len(args), a.command.CommandPath())
	}
	if err := f.onlyWithManifests(); err != nil {
		return nil, err
	}
	return a.load(args[0], f.changes)
}

// onlyWithManifests refuses flags that mean nothing for a scenario.
func (f *runFlags) onlyWithManifests() error {
	switch {
	case f.nodes > 0 && f.cluster != "":
		return errNodesAndCluster
	case f.nodes > 0:
		return errors.New("--nodes goes with -f: a scenario's nodePools say how many nodes it has")
	case f.namespace != "" || f.createNamespaces:
		return errors.New("--namespace and --create-namespaces go with -f: a scenario's kubectl lines name their namespaces")
	case f.retry:
		return errors.New("--retry goes with -f: in a scenario, give the step retry: true")
	}
	return f.checkOrigins()
}

// jobs is a job for each scenario and seed.
func (f *runFlags) jobs(sources []source) ([]job, error) {
	var flags []string
	var restore []byte
	if f.restore != "" {
		flags = append(flags, "--restore", f.restore)
		var err error
		if restore, _, err = readSnapshot(f.restore); err != nil {
			return nil, err
		}
	}
	if f.duration > 0 {
		flags = append(flags, "--duration", f.duration.String())
	}
	var jobs []job
	for _, s := range sources {
		for _, seed := range seedsOf(s, f.seeds) {
			jobs = append(jobs, newJob(s, scenarios.Options{
				Seed: seed, Mode: sim.Mode(f.mode), Duration: time.Duration(f.duration), SkipUnknownKinds: f.skipUnknownKinds,
				Explain: f.explain, Restore: restore, Replay: f.replay, Splits: f.splits, Pods: f.pods, ExactRules: true,
			}, flags...))
		}
	}
	return jobs, nil
}

// seedsOf is what the command line asks for, else what the scenario does, else 1.
func seedsOf(s source, asked seeds) []uint64 {
	switch {
	case len(asked) > 0:
		return asked
	case len(s.scenario.Spec.Seeds) > 0:
		return s.scenario.Spec.Seeds
	}
	return []uint64{1}
}

// runEach runs jobs, one after the other unless --jobs says otherwise. It ends early if a run breaks down or is interrupted; the
// remaining runs get reports that say so.
func (a *app) runEach(ctx context.Context, jobs []job, f *runFlags) (runs []*reports.Report, notes []reports.Note, err error) {
	o := f.batch.options()
	o.Jobs = cmp.Or(o.Jobs, 1)
	var part []int
	for i := range jobs {
		if o.Shard.Has(uint64(i) + 1) {
			part = append(part, i)
		}
	}
	keepTrails(jobs)
	if len(jobs) == 1 && a.split == nil && !f.noExperiments {
		jobs[0].options.NoExperiments = false
	}
	ended := make([]*reports.Report, len(jobs))
	notes, err = a.executeAll(ctx, o, jobs, func(i int, r *reports.Report, err error) error {
		ended[i] = r
		return err
	})
	if errors.Is(err, context.Cause(ctx)) {
		err = nil // The reports say so.
	}
	if !f.noExperiments {
		makeExperiments(ctx, jobs, ended)
	}
	var left []job
	for _, i := range part {
		if ended[i] == nil {
			left = append(left, jobs[i])
		}
	}
	runs = append(ran(ended), didNotRun(left, cmp.Or(context.Cause(ctx), errAborted))...)
	if len(runs) == 0 {
		runs = nothingRan([]string{jobs[0].scenario.Metadata.Name}, err)
	}
	return runs, notes, err
}

// commonDigest is a single run's digest, or the hash over those of several.
func commonDigest(runs []*reports.Report) string {
	if len(runs) == 1 {
		return runs[0].Digest
	}
	h := fnv.New64a()
	for _, r := range runs {
		fmt.Fprintln(h, r.Digest)
	}
	return fmt.Sprintf("%016x", h.Sum64())
}

func uintText(n uint64) string { return strconv.FormatUint(n, 10) }
