package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/collector"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// drillFlags are the flags of drill.
type drillFlags struct {
	runFlags
	accept, patches           string
	surge                     count
	noRepair, noFixes, strict bool
	full                      bool
	// accepted takes the place of the file accept for a target of a project.
	accepted *drill.Accepted
}

func (a *app) drillCommand() *cobra.Command {
	f := &drillFlags{}
	c := &cobra.Command{
		Use:   "drill [-f MANIFEST... | -k FOLDER | --chart FOLDER | --cluster FILE]",
		Short: "Find out what a change breaks, and what your manifests or your cluster survive",
		Long: `Apply manifests to a simulated cluster of --nodes nodes. When everything is ready, try the loss of each node that runs
the application, of each zone and of etcd's leader, a drain of each node, and a roll-out of each workload. Each trial
is a separate run from the same start.

Requests flow through each Service, Ingress and load balancer, and lost machines are repaired after 10 minutes. Each
finding is one cause, ranked by its harm. The drill tries a change for it, and shows the change if it helps. A workload
named in --accept-unready is still tried. It fails the drill only if it blocks a drain.

With --from, the old version is installed first, and the manifests are deployed over it as their tool would. The drill
fails if that is refused, never becomes ready or leaves a Service without endpoints, or if a trial has become worse.
For a pull request, end the revision with three dots: origin/main... is the commit at which your branch has left it.

With --cluster, the workloads of that cluster are tried where they run: each node, zone and pool is lost, each pool is
upgraded node by node, and each workload is rolled out. --html draws a map of the nodes; --verbose lists the single points
of failure and the budgets that block an upgrade. Manifests are deployed on that cluster first, and judged as a change.

Without input, all targets of fauxkube.yaml are drilled, or with --from those that have changed. See help project.

Exit status: 0 no finding; 1 a workload never became ready, lost all of several replicas or its majority, found no room,
stayed broken, or blocked a drain or a roll-out, or a dependency such as DNS was down, or no loss of a node was tried;
2 bad files or flags; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube drill -f app.yaml
  fauxkube drill -k overlays/prod --from origin/main...
  fauxkube drill -f app.yaml --nodes 6 --patches fixes
  fauxkube drill --cluster cluster.json.gz --html drill.html
  fauxkube drill --cluster cluster.json.gz -k overlays/prod --accept known.yaml`,
		Args: exactly(0, "-f MANIFEST or --cluster FILE, and no arguments"),
		RunE: func(c *cobra.Command, _ []string) error { return a.drill(c.Context(), f) },
	}
	f.addManifests(c.Flags())
	f.addNamespace(c.Flags())
	c.Flags().Var((*oneSeed)(&f.seeds), "seed", "`SEED` of all runs (default 1)")
	c.Flags().StringVar(&f.accept, "accept", "", "`FILE` with known weaknesses, which are shown but do not fail the drill")
	c.Flags().Var(&f.surge, "surge", "`NUMBER` of nodes that an upgrade adds and replaces at a time, with --cluster (default 1)")
	c.Flags().StringVar(&f.operators, "operators", "", "`FILE` that says what operators create, and what they do with their pods")
	c.Flags().BoolVar(&f.noRepair, "no-repair", false, "leave lost machines down, and their Nodes in the cluster")
	c.Flags().BoolVar(&f.strict, "strict", false, "also fail for each defect, such as a single replica, lost requests or a wrong port")
	c.Flags().BoolVar(&f.noFixes, "no-fixes", false, "try no changes, which saves up to half of the time")
	c.Flags().BoolVar(&f.full, "full", false, "also try what a change cannot affect, and install the manifests anew for each trial")
	c.Flags().StringVar(&f.patches, "patches", "", "write the changes that have helped to `FOLDER`, as a kustomize component")
	f.addStubs(c.Flags())
	f.from.add(c.Flags())
	f.download.addAllowed(c.Flags())
	f.batch.add(c.Flags())
	return c
}

// drill is the verb. The findings are written whatever happens.
func (a *app) drill(ctx context.Context, f *drillFlags) error {
	if err := f.download.allow(a); err != nil {
		return err
	}
	if !f.hasManifests() && f.cluster == "" {
		return drillProject(ctx, a, f)
	}
	if err := f.checkPatches(); err != nil {
		return err
	}
	stubs, err := openStubs(a, &f.runFlags)
	if err != nil {
		return err
	}
	defer stubs.discard()
	if err := f.from.open(a, f.origins()); err != nil {
		return err
	}
	defer f.from.close()
	f.from.notes = f.from.version.Behind(ctx)
	if f.from.version != nil {
		allowOldRepositories(a, f)
	}
	if a.split.Sharding() {
		_, _, err := runDrill(ctx, a, f)
		return err
	}
	out, err := openResult(a)
	if err != nil {
		return err
	}
	defer out.discard()
	summary := a.newSummary()
	name, found, err := runDrill(ctx, a, f)
	if ctx.Err() != nil {
		err = errInterrupted
	}
	if found == nil {
		return f.batch.saved(out.abort(summary, err))
	}
	summary.Tallies = append(summary.Tallies, &reports.Tally{Name: name, Runs: found.Trials + 1, Findings: found.Findings, Notes: found.Notes})
	if f.patches != "" && err == nil && found.NotReady == nil {
		err = found.WritePatches(f.patches)
	}
	s := found.Sheet()
	if out.wantsPage() {
		page, drawErr := found.Page()
		s, err = cmp.Or(page, s), errors.Join(err, drawErr)
	}
	written, unwritten := stubs.write(missingInTally(found.Findings))
	wording.AddNotes(s, written...)
	summary.Notes = append(summary.Notes, written...)
	err = errors.Join(err, unwritten, out.write(result{sheet: s, summary: summary, json: found.WriteJSON}.endedBy(err)))
	return cmp.Or(f.batch.saved(err), verdictError(summary))
}

// runDrill returns the name of the scenario, and what drill.Run returns.
func runDrill(ctx context.Context, a *app, f *drillFlags) (string, *drill.Result, error) {
	accepted, err := readAccepted(f.accept)
	if err != nil {
		return "", nil, err
	}
	accepted = cmp.Or(accepted.Since(f.oldAccepted()), f.accepted)
	operators, err := readOperators(f.operators)
	if err != nil {
		return "", nil, err
	}
	sources, err := drillSources(a, f)
	if err != nil {
		return "", nil, err
	}
	var others []batch.Input
	if operators != nil {
		others = []batch.Input{{Name: "--operators", Hash: operators.Fingerprint()}}
	}
	if err := a.beginSplit(jobsOf(sources), others...); err != nil {
		return "", nil, err
	}
	first := newJob(sources[0], scenarios.Options{Seed: seedsOf(sources[0], f.seeds)[0]})
	o := drill.Options{
		Seed: first.options.Seed, GetFlags: first.options.GetFlags, Started: a.started, Batch: f.batch.options(), Accept: accepted, Surge: int(f.surge),
		Operators: operators, NoRepair: f.noRepair, Strict: f.strict, TryFixes: !f.noFixes, DeployAgain: true, Full: f.full,
		ExactRules: f.from.name == "",
	}
	words := append([]string{"fauxkube", "drill"}, first.options.GetFlags...)
	if f.surge > 0 {
		words = append(words, "--surge", fmt.Sprint(f.surge))
	}
	words = append(words, f.trialWords()...)
	if o.Batch.Journal != "" {
		o.Batch.Head = batch.NewHead("drill", "", inputsOf([]job{first})+strings.Join(words[2+len(first.options.GetFlags):], " ")+operators.Fingerprint())
	}
	words = append(words, f.judgingWords()...)
	if f.from.options != nil { // No flags name both versions.
		words = []string{"fauxkube", "drill", "--from", f.from.name, "--seed", uintText(o.Seed)}
		words = slices.Concat(words, f.download.words(), f.trialWords())
	}
	if f.from.version != nil { // The other commands have no such flag.
		o.GetFlags = nil
	}
	o.Repeat, o.Batch.Jobs = layout.Command(words...), cmp.Or(o.Batch.Jobs, runtime.GOMAXPROCS(0))
	if o.Batch.Split = a.split; len(sources) > 1 {
		o.Before = sources[1].scenario
	}
	result, err := drill.Run(ctx, first.scenario, o)
	return first.scenario.Metadata.Name, result, err
}

// trialWords returns the flags that say how the trials are run.
func (f *drillFlags) trialWords() (words []string) {
	if f.noRepair {
		words = append(words, "--no-repair")
	}
	if f.full {
		words = append(words, "--full")
	}
	return words
}

// judgingWords returns the flags that say how the trials are judged.
func (f *drillFlags) judgingWords() (words []string) {
	if f.operators != "" {
		words = append(words, "--operators", f.operators)
	}
	if f.strict {
		words = append(words, "--strict")
	}
	if f.accept != "" {
		words = append(words, "--accept", f.accept)
	}
	return words
}

// drillSources returns what is to be drilled. If that is a change of a cluster's workloads, the cluster without the change follows.
func drillSources(a *app, f *drillFlags) (sources []source, err error) {
	if f.hasManifests() {
		sources, err = a.manifestSource(&f.runFlags)
	} else {
		sources, err = a.clusterSource(&f.runFlags, 0)
	}
	if err != nil {
		return nil, err
	}
	twin, err := planning.TwinOf(sources[0].scenario)
	switch imported := twin != nil && twin.HasWorkloads; {
	case err != nil:
		return nil, err
	case !imported && !f.hasManifests():
		return nil, fmt.Errorf("%s has nodes but no workloads: add -f MANIFEST, or use the file of `fauxkube import`", f.cluster)
	case !imported && f.surge > 0:
		return nil, errors.New("--surge requires --cluster with a cluster that has workloads: only then are pools upgraded")
	case !imported:
		return sources, nil
	}
	if collector.ExpectBatch(); !f.hasManifests() {
		return sources, nil
	}
	before, err := a.clusterSource(&f.runFlags, 0)
	return append(sources, before...), err
}

// readAccepted reads the file of --accept. It returns nil if there is none.
func readAccepted(file string) (*drill.Accepted, error) {
	if file == "" {
		return nil, nil
	}
	data, err := format.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return drill.ParseAccepted(file, data)
}

// oldAccepted returns nil unless the old version has a valid file of its own for --accept.
func (f *drillFlags) oldAccepted() *drill.Accepted {
	if f.accept == "" || f.from.version == nil {
		return nil
	}
	file := f.from.version.Path(f.accept)
	if outfile.Resolved(file) == outfile.Resolved(f.accept) {
		return nil
	}
	old, _ := readAccepted(file) // A file that could not be read has accepted nothing.
	return old
}

// readOperators reads the file of --operators. It returns nil if there is none.
func readOperators(file string) (*drill.Operators, error) {
	if file == "" {
		return nil, nil
	}
	data, err := format.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return drill.ParseOperators(file, data)
}

// checkPatches refuses --patches before the trials if they could not be written.
func (f *drillFlags) checkPatches() error {
	switch {
	case f.patches == "":
		return nil
	case f.noFixes:
		return errors.New("--patches writes the changes that were tried: remove --no-fixes")
	case f.batch.options().Shard.Of > 1:
		return errors.New("a shard tries no changes, because they need all trials: use --part FILE, and give --patches to fauxkube merge")
	case slices.ContainsFunc(f.manifests, f.readsPatches):
		return fmt.Errorf("--patches: -f would read the files in %s as manifests: name another folder", f.patches)
	}
	return drill.CheckPatchFolder(f.patches)
}

// readsPatches reports whether -f with a path lists the folder of --patches.
func (f *drillFlags) readsPatches(path string) bool {
	way, err := filepath.Rel(outfile.Resolved(path), outfile.Resolved(f.patches))
	return err == nil && (way == "." || f.recursive && filepath.IsLocal(way))
}
