package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/perf"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/sim"
)

// perfTool is a load generator whose configurations perf runs as scenarios. Its value holds the flags that only it has.
type perfTool interface {
	name() string
	addFlags(flags *pflag.FlagSet)
	// recognizes reports whether the text of a file, which may be a template, is a configuration of this tool.
	recognizes(text []byte) bool
	// load reads a configuration for a cluster with a number of worker nodes.
	load(path string, nodes int) ([]*benchmark.Benchmark, error)
}

// perfTools returns all tools. A file that none of them recognizes is scheduler_perf's.
func perfTools(a *app) []perfTool {
	return []perfTool{&clusterLoader{app: a}, &burnerTool{app: a}}
}

// toolFlags are the flags of perf that go with every perfTool.
type toolFlags struct {
	runFlags
	simulated           perf.Nodes
	reportDir, baseline string
	threshold           share
	acceptUnchecked     []string

	tools []perfTool
	// owners has the name of the tool for each flag that goes with only one, and anyTool for those that go with all but scheduler_perf.
	owners map[string]string
}

const (
	schedulerPerf = "scheduler_perf"
	anyTool       = "ClusterLoader2 and kube-burner"
)

// own records who owns the flags that add declares.
func (f *toolFlags) own(flags *pflag.FlagSet, owner string, add func()) {
	before := map[string]bool{}
	flags.VisitAll(func(flag *pflag.Flag) { before[flag.Name] = true })
	add()
	flags.VisitAll(func(flag *pflag.Flag) {
		if !before[flag.Name] {
			f.owners[flag.Name] = owner
		}
	})
}

func (f *toolFlags) addTools(c *cobra.Command, tools []perfTool) {
	flags := c.Flags()
	f.tools, f.threshold, f.owners = tools, baseline.DefaultThreshold, map[string]string{}
	f.own(flags, anyTool, func() {
		flags.Var(&f.nodes, "nodes", fmt.Sprintf("`NUMBER` of nodes (default %d)", perf.DefaultNodes))
		flags.StringVar(&f.simulated.Stages, "stages", "", "`FILE` with KWOK Stages that simulate the nodes instead of kubelets")
		flags.StringSliceVar(&f.simulated.SkipStages, "skip-stages", nil, "`NAMES` of Stages in the file of --stages to leave out, such as pod-complete")
		f.simulated.KubeProxies = perf.DefaultKubeProxies
		flags.Var((*count)(&f.simulated.KubeProxies), "kube-proxies", "`NUMBER` of nodes that run kube-proxy; each needs memory for all Services")
		f.addSettings(flags)
		flags.StringSliceVar(&f.acceptInactive, "accept-inactive", nil, "allow objects of these `KINDS`, although no simulated component acts on them")
		flags.StringSliceVar(&f.acceptUnready, "accept-unready", nil, "`OBJECTS` that may be unready when the run ends, such as deployment/default/web")
		flags.StringSliceVar(&f.acceptUnchecked, "accept-unchecked", nil, "let the run hold although these `CHECKS` of the tool are not simulated, such as alerts,hooks, or all")
		flags.StringVar(&f.reportDir, "report-dir", "", "write the results into `FOLDER`, in the tool's own formats")
		flags.StringVar(&f.baseline, "baseline", "", "compare with the earlier reports in `FILE`, and fail if something is worse")
		addThreshold(c, &f.threshold)
	})
	for _, tool := range f.tools {
		f.own(flags, tool.name(), func() { tool.addFlags(flags) })
	}
}

// toolOf returns the tool of the configurations, nil for scheduler_perf, and their files. A folder stands for its config.yaml unless it has a
// performance-config.yaml.
func (f *toolFlags) toolOf(configs []string) (tool perfTool, files []string, err error) {
	for i, path := range configs {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			if _, err := os.Stat(filepath.Join(path, "performance-config.yaml")); err != nil {
				path = filepath.Join(path, "config.yaml")
			}
		}
		var found perfTool
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			text, _ := format.ReadFile(path) // Loading it says what is wrong.
			if at := slices.IndexFunc(f.tools, func(t perfTool) bool { return t.recognizes(text) }); at >= 0 {
				found = f.tools[at]
			}
		} else if _, err := os.Stat(configs[i]); err != nil {
			return nil, nil, &format.Error{File: configs[i], What: "no such file"}
		}
		if i > 0 && found != tool {
			return nil, nil, fmt.Errorf("%s is for %s, and %s for %s: run them with separate commands", configs[0], nameOfTool(tool), configs[i], nameOfTool(found))
		}
		tool, files = found, append(files, path)
	}
	return tool, files, nil
}

func nameOfTool(t perfTool) string {
	if t == nil {
		return schedulerPerf
	}
	return t.name()
}

// checkOwners refuses flags that would have no effect with a tool's configuration.
func (f *toolFlags) checkOwners(flags *pflag.FlagSet, tool perfTool, config string) (err error) {
	flags.Visit(func(flag *pflag.Flag) {
		if owner := f.owners[flag.Name]; owner != "" && owner != nameOfTool(tool) && (owner != anyTool || tool == nil) {
			err = cmp.Or(err, fmt.Errorf("--%s goes with configurations of %s, and %s is read as one of %s", flag.Name, owner, config, nameOfTool(tool)))
		}
	})
	return err
}

// perfWithTool runs the configurations of a tool. The files are written whatever happens.
func perfWithTool(ctx context.Context, a *app, f *perfFlags, tool perfTool, configs []string) error {
	files, err := openResult(a)
	if err != nil {
		return err
	}
	defer files.discard()
	earlier, err := a.readBaseline(f.baseline)
	var jobs []job
	if err == nil {
		jobs, err = toolJobs(a, f, tool, configs)
	}
	if err != nil {
		runs := nothingRan(configs, err)
		runs[0].Repeat = layout.Command(slices.Concat([]string{"fauxkube", "perf"}, configs, toolWords(a, &f.toolFlags, tool))...) // Without secrets.
		return errors.Join(err, saveRuns(files, sheetOfRuns(runs, nil, nil), a.summarize(runs, nil), runs, nil))
	}
	warnings := a.seedWarning(f.seeds)
	runs, notes, err := a.runEach(ctx, jobs, &f.runFlags)
	var compared *baseline.Result
	if f.baseline != "" {
		extra := &extraSeeds{app: a, batch: &f.batch, jobs: jobs, newJob: f.job, stopped: err, noExperiments: f.noExperiments}
		compared, runs = extra.compare(ctx, earlier, runs, f.threshold)
		err = errors.Join(append(extra.errors, err)...)
	}
	summary := a.summarize(runs, append(warnings, notes...))
	if compared != nil {
		summary.Tallies = append(summary.Tallies, compared.Tally())
	}
	if err == nil {
		err = printRuns(a, runs, summary.Notes, compared)
	}
	err = errors.Join(err, f.batch.saved(errors.Join(f.unwritten, saveRuns(files, sheetOfRuns(runs, summary.Notes, compared), summary, runs, compared))))
	verdict := verdictError(summary)
	if verdict != nil && ctx.Err() != nil {
		verdict = errInterrupted
	}
	return cmp.Or(err, verdict)
}

// toolJobs reads and checks all configurations, and returns a job for each benchmark and seed.
func toolJobs(a *app, f *perfFlags, tool perfTool, configs []string) (jobs []job, err error) {
	sources, err := a.loaded(func() ([]source, error) { return toolSources(a, f, tool, configs) })
	if err != nil {
		return nil, err
	}
	if f.reportDir != "" {
		if err := outfile.MakeFolder(f.reportDir, 0o777); err != nil {
			return nil, fmt.Errorf("--report-dir: %s cannot be created: %w", f.reportDir, outfile.Reason(err))
		}
	}
	for i, s := range sources {
		for _, seed := range f.seeds {
			folder := f.reportDir
			if len(sources) > 1 {
				folder = filepath.Join(folder, fmt.Sprintf("%d-%s", i+1, plainFileName(s.scenario.Metadata.Name)))
			}
			if len(f.seeds) > 1 {
				folder = filepath.Join(folder, "seed-"+uintText(seed))
			}
			j := f.job(s, seed)
			j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
				report, err := run.Finish(ctx)
				if err == nil && f.reportDir != "" {
					f.unwritten = errors.Join(f.unwritten, writeToolFiles(a, folder, run.BenchmarkFiles(report)))
				}
				return report, err
			}
			jobs = append(jobs, j)
		}
	}
	return jobs, nil
}

// job returns a run of a benchmark that writes no files.
func (f *toolFlags) job(s source, seed uint64) job {
	repeat := layout.Command(slices.Concat([]string{"fauxkube", "perf"}, s.words, []string{"--seed", uintText(seed)})...)
	return job{source: s, options: scenarios.Options{Seed: seed, Repeat: repeat, Topology: f.simulated.ChangeTopology}, carryOut: finish}
}

func toolSources(a *app, f *perfFlags, tool perfTool, configs []string) (sources []source, err error) {
	cluster, err := perfCluster(a, &f.toolFlags)
	if err != nil {
		return nil, err
	}
	nodes, err := planning.CountNodes(cluster)
	if err != nil {
		return nil, err
	}
	f.simulated.NoteKubeProxies(cluster, nodes)
	if err := f.simulated.LeaveOutStages(cluster); err != nil {
		return nil, err
	}
	for _, path := range configs {
		all, err := tool.load(path, nodes)
		if err != nil {
			return nil, err
		}
		for _, b := range all {
			b.Inputs = sim.Mix(b.Inputs, uint64(min(f.simulated.KubeProxies, nodes))) // The scenario has no field for it.
			for _, name := range f.simulated.SkipStages {
				b.Inputs = sim.Mix(b.Inputs, sim.HashString(name))
			}
			for _, name := range f.acceptUnchecked {
				b.Accepted = append(b.Accepted, benchmark.Check(name))
			}
			s := compose.UseBenchmark(cluster, b)
			if err := planning.Check(s); err != nil {
				return nil, err
			}
			sources = append(sources, source{s, slices.Concat([]string{path}, toolWords(a, &f.toolFlags, tool))})
		}
	}
	return sources, nil
}

// toolWords returns the flags on which a run depends.
func toolWords(a *app, f *toolFlags, tool perfTool) (words []string) {
	a.command.Flags().Visit(func(flag *pflag.Flag) {
		if f.owners[flag.Name] != tool.name() && !slices.Contains([]string{"nodes", "stages", "skip-stages", "kube-proxies", "accept-unchecked"}, flag.Name) {
			return
		}
		given := []string{flag.Value.String()}
		if several, ok := flag.Value.(pflag.SliceValue); ok {
			given = several.GetSlice()
		}
		for _, value := range given {
			if value, shown := withoutSecrets(flag.Name, value); shown {
				words = append(words, "--"+flag.Name+"="+value)
			}
		}
	})
	return slices.Concat(words, folderFlags(a), f.changes.words())
}

// writeToolFiles writes a benchmark's results below a folder.
func writeToolFiles(a *app, folder string, files []benchmark.File) error {
	for _, file := range files {
		name := filepath.FromSlash(file.Name)
		if !filepath.IsLocal(name) {
			return fmt.Errorf("--report-dir: the result %q would be outside of the folder", file.Name)
		}
		path := filepath.Join(folder, name)
		if err := outfile.MakeFolder(filepath.Dir(path), 0o777); err != nil {
			return fmt.Errorf("--report-dir: %s cannot be written: %w", path, outfile.Reason(err))
		}
		o, err := a.openOutput(outfile.Output{Flag: "--report-dir", Path: path, Writes: outfile.Like(file.Data)})
		if err != nil {
			return err
		}
		if err := o.write(file.Data); err != nil {
			return err
		}
	}
	return nil
}

// plainFileName replaces all characters but letters and digits.
func plainFileName(name string) string {
	return strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' {
			return r
		}
		return '-'
	}, name)
}

// perfCluster returns a scenario without steps that has the cluster on which a tool's benchmarks run.
func perfCluster(a *app, f *toolFlags) (*scenarios.Scenario, error) {
	given, err := a.clusterOf(&f.runFlags)
	if err != nil {
		return nil, err
	}
	s := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, Folders: slices.Clone(a.folders)}
	s.Spec.AcceptInactive, s.Spec.AcceptUnready = f.acceptInactive, f.acceptUnready
	switch {
	case given != nil && f.simulated.Stages != "":
		err = errors.New("both --stages and --cluster: the cluster's file says what simulates its nodes; give one of them")
	case given != nil:
		compose.UseCluster(s, planning.WithoutHistory(given))
	default:
		err = perf.UseScalabilityCluster(s, int(cmp.Or(f.nodes, perf.DefaultNodes)), f.simulated.Stages)
	}
	if err != nil {
		return nil, err
	}
	return s, f.changes.apply(s)
}
