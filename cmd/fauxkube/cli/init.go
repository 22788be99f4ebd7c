package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// initFlags are the flags of init.
type initFlags struct {
	runFlags
	output   string
	examples bool
}

// starterFlags are the flags of run for what a scenario can say in its file.
var starterFlags = []string{
	"file", "recursive", "kustomize", "namespace", "create-namespaces", "retry", "nodes", "external-control-plane", "csi-drivers",
	"accept-inactive", "accept-unready", "chart", "values", "release", "kubernetes-version", "ready-when",
}

func initCommand(a *app) *cobra.Command {
	f := &initFlags{}
	c := &cobra.Command{
		Use:   "init [-f MANIFEST... | -k FOLDER | --chart FOLDER | --examples]",
		Short: "Write fauxkube.yaml for your repository, a first scenario, or the examples",
		Long: `Without input, find the overlays, charts, GitOps roots, manifests and scenarios below the
current folder, and list them in fauxkube.yaml for drill and test. See help project.

With input, write a scenario that applies your manifests, waits until they are ready, and restarts
each workload. It refers to your files, so it tests their current content. init runs
the scenario first, and writes it only if it holds. Real controllers that started in that
run are named in spec.controllers.

` + project.SchemaFile + ` is written beside it. Editors with the YAML language server
use that file to complete and check the scenario. No file is overwritten.

With --chart, a helm step installs the chart. Add another one to test an upgrade.

Exit status: 0 written; 1 the manifests do not become ready; 2 bad files or flags, or
the scenario exists; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube init
  fauxkube init -f app.yaml
  fauxkube init -k overlays/production --nodes 6 -o tests/production.yaml
  fauxkube init --examples`,
		Args:              exactly(0, "-f MANIFEST, -k FOLDER or --examples, and no arguments"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(c *cobra.Command, _ []string) error {
			if !f.examples && !c.Flags().Changed("output") && !slices.ContainsFunc(starterFlags, c.Flags().Changed) {
				return writeProject(a)
			}
			if !f.examples {
				return writeStarter(c.Context(), a, f)
			}
			s, err := project.WriteExamples()
			if err != nil {
				return err
			}
			return printSheet(a, s)
		},
	}
	flags, ofRun := c.Flags(), pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.BoolVar(&f.examples, "examples", false, "write the files that the manual uses to scenarios/examples and scenarios/demo")
	flags.StringVarP(&f.output, "output", "o", "scenario.yaml", "`FILE` to write the scenario to")
	c.MarkFlagsMutuallyExclusive("examples", "output")
	f.addManifests(ofRun)
	f.addNamespace(ofRun)
	for _, name := range starterFlags {
		flags.AddFlag(ofRun.Lookup(name))
		c.MarkFlagsMutuallyExclusive("examples", name)
	}
	flags.Lookup("file").Usage = "`MANIFEST` to apply: a file or a folder; can be repeated"
	return c
}

// writeProject writes the project's file. It reads each target as a drill would, to learn which files that uses.
func writeProject(a *app) error {
	p := &project.Project{File: project.FileName}
	s, err := project.WriteProject(a.ctx, project.NewBoundary(a.folders...), targetLoader(a, p, manifests.ReadOutline))
	if a.ctx.Err() != nil {
		return errInterrupted
	}
	if err != nil {
		return err
	}
	return printSheet(a, s)
}

// writeStarter writes the first of compose.Starters that holds.
func writeStarter(ctx context.Context, a *app, f *initFlags) error {
	starters, err := f.starters(a)
	if err != nil {
		return err
	}
	s, failed, err := project.WriteScenario(f.output, starters, func(text []byte) (*reports.Report, error) {
		return tryStarter(ctx, a, f, text)
	})
	if err != nil {
		return err
	}
	if failed != nil {
		return refuseStarter(a, f, failed)
	}
	s.Next = append(s.Next, sheet.Fact{Label: "run it with", Text: layout.Command(append([]string{"fauxkube", "test", f.output}, folderFlags(a)...)...), Command: true})
	return printSheet(a, s)
}

// refuseStarter prints why the scenario does not hold.
func refuseStarter(a *app, f *initFlags, report *reports.Report) error {
	why := fmt.Errorf("%s was not written, because it would not hold", f.output)
	if slices.ContainsFunc(report.Findings(), func(f reports.Finding) bool { return f.Code == reports.CodeStepFailed }) {
		// run -f would not repeat it, because it accepts more, such as objects that were read from a cluster.
		report.Repeat = layout.Command(slices.Concat([]string{"fauxkube", "init", "-o", f.output}, f.runWords())...)
		why = fmt.Errorf("%w: a scenario needs files that `kubectl apply` accepts on an empty cluster", why)
	}
	return errors.Join(printSheet(a, wording.RunSheet(report)), why, errFailed)
}

func (f *initFlags) starters(a *app) ([]*scenarios.Scenario, error) {
	if err := f.checkOrigins(); err != nil {
		return nil, err
	}
	switch _, err := os.Lstat(f.output); {
	case !f.hasManifests():
		return nil, errors.New("init requires -f MANIFEST, -k FOLDER or --examples; see `fauxkube init --help`")
	case !format.IsYAML(f.output):
		return nil, fmt.Errorf("--output: want a file whose name ends in .yaml or .yml, got %q", f.output)
	case err == nil:
		return nil, fmt.Errorf("%s exists, and init overwrites nothing; -o FILE names another file", f.output)
	}
	options := manifests.Options{
		Kubernetes: f.version(), Nodes: int(f.nodes), AcceptInactive: f.acceptInactive, AcceptUnready: f.acceptUnready, Namespace: f.namespace,
		CreateNamespaces: f.createNamespaces, Recursive: f.recursive, Kustomizations: f.kustomizations, Retry: f.retry, Programs: a.programs.images(),
	}
	f.setDeployment(a, &options)
	starters, err := compose.Starters(f.manifests, options, filepath.Dir(f.output))
	if skippable, others := countUnserved(err); skippable > 0 && others == 0 {
		return nil, fmt.Errorf("%w; if the application works without such objects, --accept-inactive KIND leaves them out", err)
	}
	for _, s := range starters {
		err = errors.Join(err, f.apply(s))
	}
	return starters, err
}

// tryStarter runs the text of a scenario as test would run its file. It returns the report of the first seed that does not hold, or
// else that of the first seed.
func tryStarter(ctx context.Context, a *app, f *initFlags, text []byte) (*reports.Report, error) {
	decoded, err := scenarios.Decode(f.output, text)
	if err != nil {
		return nil, err
	}
	s := source{decoded[0], f.runWords()}
	s.scenario.Folders = a.folders
	if err := scenarios.ExpandCharts(s.scenario, chartRenderer(a)); err != nil {
		return nil, err
	}
	if err := planning.Check(s.scenario); err != nil {
		return nil, err
	}
	var jobs []job
	for _, seed := range s.scenario.Spec.Seeds {
		jobs = append(jobs, newJob(s, scenarios.Options{Seed: seed}))
	}
	runs := make([]*reports.Report, len(jobs))
	_, err = a.executeAll(ctx, batch.Options{}, jobs, func(i int, r *reports.Report, err error) error {
		runs[i] = r
		return err
	})
	if ctx.Err() != nil {
		return nil, errInterrupted
	} else if err != nil {
		return nil, err
	}
	for _, r := range runs {
		if !r.Held() {
			return r, nil
		}
	}
	return runs[0], nil
}

// runWords returns the flags with which run applies the same manifests.
func (f *runFlags) runWords() []string {
	words := f.originWords()
	if f.namespace != "" {
		words = append(words, "--namespace", f.namespace)
	}
	if f.createNamespaces {
		words = append(words, "--create-namespaces")
	}
	if f.retry {
		words = append(words, "--retry")
	}
	if f.nodes > 0 {
		words = append(words, "--nodes", f.nodes.String())
	}
	return append(words, f.words()...)
}
