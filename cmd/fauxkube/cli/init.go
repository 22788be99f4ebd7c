package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/examples"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const (
	schemaFile = "scenario.schema.json"
	// examplesFolder is where the examples are in the repository, so that the commands of the manual work in both places.
	examplesFolder = "scenarios/examples"

	starterHead = "# yaml-language-server: $schema=" + schemaFile + `
# To add steps, faults and expectations, see: fauxkube help scenarios, fauxkube help faults, fauxkube help expectations
`
)

// initFlags are the flags of init.
type initFlags struct {
	runFlags
	output   string
	examples bool
}

func (a *app) initCommand() *cobra.Command {
	f := &initFlags{}
	c := &cobra.Command{
		Use:   "init (-f MANIFEST... | -k FOLDER | --examples)",
		Short: "Write a first scenario for your manifests, or the examples of the manual",
		Long: `Write a scenario that applies your manifests, waits until they are ready, and restarts
each workload. It refers to your files, so it tests their current content. init runs
the scenario first, and writes it only if it holds. Real controllers that started in that
run are named in spec.controllers.

` + schemaFile + ` is written beside it. Editors with the YAML language server
use that file to complete and check the scenario. No file is overwritten.

For a Helm chart, save the output of helm template in a file, and give that to -f.

Exit status: 0 written; 1 the manifests do not become ready; 2 bad files or flags, or
the scenario exists; 3 a bug of Fauxkube; 130 interrupted.`,
		Example: `  fauxkube init -f app.yaml
  fauxkube init -k overlays/production --nodes 6 -o tests/production.yaml
  fauxkube init --examples`,
		Args:              exactly(0, "-f MANIFEST, -k FOLDER or --examples, and no arguments"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(c *cobra.Command, _ []string) error {
			if f.examples {
				return a.writeExamples()
			}
			return a.writeStarter(c.Context(), f)
		},
	}
	flags, ofRun := c.Flags(), pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.BoolVar(&f.examples, "examples", false, "write the files that the manual uses to "+examplesFolder)
	flags.StringVarP(&f.output, "output", "o", "scenario.yaml", "`FILE` to write the scenario to")
	c.MarkFlagsMutuallyExclusive("examples", "output")
	f.addManifests(ofRun)
	f.addNamespace(ofRun)
	for _, name := range []string{ // What a scenario can say in its file.
		"file", "recursive", "kustomize", "namespace", "create-namespaces", "retry", "nodes", "external-control-plane", "csi-drivers", "accept-inactive",
		"accept-unready",
	} {
		flags.AddFlag(ofRun.Lookup(name))
		c.MarkFlagsMutuallyExclusive("examples", name)
	}
	flags.Lookup("file").Usage = "`MANIFEST` to apply: a file or a folder; can be repeated"
	return c
}

// writeStarter writes the first of scenarios.Starters that holds.
func (a *app) writeStarter(ctx context.Context, f *initFlags) error {
	starters, err := f.starters()
	if err != nil {
		return err
	}
	var earlier *reports.Report
	for i, s := range starters {
		report, err := a.tryStarter(ctx, f, starterText(s))
		switch {
		case err != nil:
			return err
		case report.Held():
			for _, c := range report.Controllers {
				s.Spec.Controllers = append(s.Spec.Controllers, c.Image)
			}
			return a.saveStarter(f, starterText(s), report, starterNotes(s, report, earlier))
		case i == len(starters)-1:
			return a.refuseStarter(f, report)
		}
		earlier = report
	}
	return nil
}

func starterText(s *scenarios.Scenario) []byte {
	return append([]byte(starterHead), format.Encode(s)...)
}

// refuseStarter prints why the scenario does not hold.
func (a *app) refuseStarter(f *initFlags, report *reports.Report) error {
	why := fmt.Errorf("%s was not written, because it would not hold", f.output)
	if slices.ContainsFunc(report.Findings(), func(f reports.Finding) bool { return f.Code == reports.CodeStepFailed }) {
		// run -f would not repeat it, because it accepts more, such as objects that were read from a cluster.
		report.Repeat = layout.Command(slices.Concat([]string{"fauxkube", "init", "-o", f.output}, f.runWords())...)
		why = fmt.Errorf("%w: a scenario needs files that `kubectl apply` accepts on an empty cluster", why)
	}
	return errors.Join(a.present(report, &f.runFlags, false), why, errFailed)
}

func (f *initFlags) starters() ([]*scenarios.Scenario, error) {
	if err := f.checkOrigins(); err != nil {
		return nil, err
	}
	switch _, err := os.Lstat(f.output); {
	case !f.hasManifests():
		return nil, errors.New("init requires -f MANIFEST, -k FOLDER or --examples; see `fauxkube init --help`")
	case !isYAML(f.output):
		return nil, fmt.Errorf("--output: want a file whose name ends in .yaml or .yml, got %q", f.output)
	case err == nil:
		return nil, fmt.Errorf("%s exists, and init overwrites nothing; -o FILE names another file", f.output)
	}
	starters, err := scenarios.Starters(f.manifests, scenarios.ManifestOptions{
		Nodes: int(f.nodes), AcceptInactive: f.acceptInactive, AcceptUnready: f.acceptUnready, Namespace: f.namespace,
		CreateNamespaces: f.createNamespaces, Recursive: f.recursive, Kustomizations: f.kustomizations, Retry: f.retry,
	}, filepath.Dir(f.output))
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
func (a *app) tryStarter(ctx context.Context, f *initFlags, text []byte) (*reports.Report, error) {
	decoded, err := scenarios.Decode(f.output, text)
	if err != nil {
		return nil, err
	}
	s := source{decoded[0], f.runWords()}
	s.scenario.Folders = a.folders
	if err := scenarios.Check(s.scenario); err != nil {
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
func (f *initFlags) runWords() []string {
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

// starterNotes returns what a scenario assumes and leaves out. restart is the report of the scenario with a restart if that did not hold.
func starterNotes(s *scenarios.Scenario, held, restart *reports.Report) []reports.Note {
	notes := slices.DeleteFunc(held.AllNotes(), func(n reports.Note) bool { // The user has not written these expectations.
		return n.Kind == reports.Remark && slices.ContainsFunc(held.Expectations, func(e reports.Expectation) bool { return e.ID == n.Subject })
	})
	if restart != nil {
		message := fmt.Sprintf("the scenario does not restart the workloads, because that did not hold with seed %d: %s", restart.Seed, restart.Findings()[0].Message)
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeRestartLeftOut, Message: message})
	}
	return append(notes, s.AllNotes()...)
}

// saveStarter writes the scenario and the schema.
func (a *app) saveStarter(f *initFlags, text []byte, held *reports.Report, notes []reports.Note) error {
	if err := writeNew(f.output, text); err != nil {
		return err
	}
	fmt.Fprintf(a.out, "wrote %s, which holds with %s\n", f.output, layout.Count(len(held.Expectations), "expectation"))
	schema := filepath.Join(filepath.Dir(f.output), schemaFile)
	switch err := writeNew(schema, scenarios.Schema()); {
	case err == nil:
		fmt.Fprintf(a.out, "wrote %s, for editors\n", schema)
	case !errors.Is(err, fs.ErrExist):
		return err
	case !hasContent(schema, scenarios.Schema()):
		fmt.Fprintf(a.out, "kept %s, which differs from what `fauxkube schema` prints\n", schema)
	}
	a.printNotes(notes)
	_, err := fmt.Fprintln(a.out, "run it with: "+layout.Command(append([]string{"fauxkube", "test", f.output}, a.folderFlags()...)...))
	return err
}

const codeRestartLeftOut reports.Code = "restart-left-out"

// writeExamples writes the examples that are missing. It writes none if a file of the same name has other content.
func (a *app) writeExamples() error {
	entries, err := fs.ReadDir(examples.Files(), ".")
	if err != nil {
		return err
	}
	paths, contents := make([]string, len(entries)), make([][]byte, len(entries))
	for i, entry := range entries {
		paths[i] = filepath.Join(examplesFolder, entry.Name())
		if contents[i], err = fs.ReadFile(examples.Files(), entry.Name()); err != nil {
			return err
		}
		if _, err := os.Lstat(paths[i]); err == nil && !hasContent(paths[i], contents[i]) {
			return fmt.Errorf("%s exists and differs from the example, and init overwrites nothing", paths[i])
		}
	}
	for i, path := range paths {
		did := "kept"
		if !hasContent(path, contents[i]) {
			if did, err = "wrote", writeNew(path, contents[i]); err != nil {
				return err
			}
		}
		fmt.Fprintln(a.out, did, path)
	}
	return nil
}

// hasContent reports whether a path is a plain file with these bytes.
func hasContent(path string, content []byte) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() != int64(len(content)) {
		return false
	}
	data, err := os.ReadFile(path)
	return err == nil && bytes.Equal(data, content)
}

// writeNew writes a file that does not exist, and the folders above it.
func writeNew(path string, data []byte) error {
	var file *os.File
	err := os.MkdirAll(filepath.Dir(path), 0o777)
	if err == nil {
		file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	}
	if err == nil {
		_, err = file.Write(data)
		if err = errors.Join(err, file.Close()); err != nil {
			_ = os.Remove(path) // Half a file would stand in the way of the next attempt.
		}
	}
	if err != nil {
		return fmt.Errorf("%s cannot be written: %w", path, reason(err))
	}
	return nil
}
