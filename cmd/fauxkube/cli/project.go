package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
)

// refusedFlags are flags that do not go with the project's file, and what to do instead.
type refusedFlags struct {
	names  []string
	advice string
}

var notWithTargets = []refusedFlags{
	{names: []string{"shard", "journal"}, advice: "it is for the trials of one target, which -f, -k or --chart names"},
	{names: []string{"patches", "stubs"}, advice: "it is for one target, so add it to the command that repeats a finding"},
	{names: []string{"accept", "accept-inactive", "accept-unready", "skip-unknown-kinds"}, advice: "add an entry to accept in that file"},
	{names: []string{"ready-when"}, advice: "it is for one target, or write spec.readyWhen in a scenario"},
	{names: []string{"surge", "instance-types", "cost-table"}, advice: "it is for one target, which -f, -k, --chart or --cluster names"},
	{advice: "set it for each target in that file", names: []string{
		"recursive", "values", "release", "namespace", "create-namespaces", "retry", "source", "skip-source", "prune", "nodes",
		"external-control-plane", "csi-drivers", "operators",
	}},
}

// readProject reads the project's file for a command without input. required says what else the command could be given.
func readProject(a *app, b *project.Boundary, required string, refused ...refusedFlags) (*project.Project, error) {
	file := project.Find()
	if file == "" {
		const text = "%s requires %s, or a %s, which `fauxkube init` writes; see `fauxkube %[1]s --help`"
		return nil, fmt.Errorf(text, a.command.Name(), required, project.FileName)
	}
	for _, flags := range refused {
		if i := slices.IndexFunc(flags.names, a.command.Flags().Changed); i >= 0 {
			return nil, fmt.Errorf("--%s does not go with %s: %s", flags.names[i], file, flags.advice)
		}
	}
	if a.command.Flags().Changed("from") {
		return project.ReadChanged(file, b)
	}
	return project.Read(file, b)
}

// projectDrill drills the targets of a project, one after another.
type projectDrill struct {
	app      *app
	flags    *drillFlags
	project  *project.Project
	boundary *project.Boundary
	// changes is nil without --from.
	changes *targetChanges
	// cluster is the path of the cluster that the app has read.
	cluster string
}

// drillProject is drill without input.
func drillProject(ctx context.Context, a *app, f *drillFlags) error {
	if a.split != nil {
		return errors.New("--part and --on require -f, -k, --chart or --cluster: the targets of " + project.FileName + " are not split")
	}
	d := &projectDrill{app: a, flags: f, boundary: project.NewBoundary(a.folders...)}
	d.boundary.AlsoAllows = a.downloads.Has
	defer f.from.close()
	if err := d.open(); err != nil {
		return err
	}
	out, err := openResult(a)
	if err != nil {
		return err
	}
	defer out.discard()
	found, err := d.drillAll(ctx)
	summary := found.AddTo(a.newSummary())
	s, drawErr := found.Sheet(out.wantsPage())
	brief := found.Brief(s, a.layout(isQuiet(a.command), isVerbose(a.command)))
	err = errors.Join(err, drawErr, out.save(result{sheet: s, summary: summary, json: found.WriteJSON}), printSheet(a, brief))
	return cmp.Or(err, verdictError(summary))
}

// open reads the project's file, and finds the old version.
func (d *projectDrill) open() (err error) {
	d.project, err = readProject(d.app, d.boundary, "-f MANIFEST or --cluster FILE", notWithTargets...)
	if err != nil {
		return err
	}
	if len(d.project.Targets)+len(d.project.Suites) == 0 && d.flags.from.name == "" {
		return fmt.Errorf("%s has no targets: give --from, or delete the file and run `fauxkube init` again", d.project.File)
	}
	if len(d.project.Targets) == 0 && (d.project.Discover == nil || d.flags.from.name == "") {
		return fmt.Errorf("%s has no targets; `fauxkube test` runs its suites", d.project.File)
	}
	origins := []string{d.project.File}
	for i := range d.project.Targets {
		origins = append(origins, targetFlags(d.project, &d.project.Targets[i], d.flags).origins()...)
	}
	err = d.flags.from.open(d.app, origins)
	if version := d.flags.from.version; err == nil && version != nil {
		for _, folder := range version.Folders() {
			d.boundary.Open(folder)
		}
		d.changes = &targetChanges{projectDrill: d, old: project.ReadOld(version.Path(d.project.File), d.boundary)}
		d.project.FollowRenames(d.flags.from.edits)
		d.project.DropLostTests()
		return d.project.CheckAbsent(d.changes.old)
	}
	return err
}

// drillAll returns a result for all targets, and the errors of those that could not be drilled.
func (d *projectDrill) drillAll(ctx context.Context) (*project.Result, error) {
	end := d.boundary.Enforce()
	defer end()
	d.allowOldRepositories() // Only the targets that the old version lists may allow a repository.
	if d.changes != nil {
		d.changes.discoverTargets(ctx)
		d.changes.linkTargets()
	}
	var outcomes []*project.Outcome
	var problems []error
	read := map[string]bool{}
	for i := range d.project.Targets {
		t := &d.project.Targets[i]
		ctx := batch.InStage(ctx, fmt.Sprintf("%s (target %d of %d)", t.Name, i+1, len(d.project.Targets)))
		var o *project.Outcome
		var err error
		maps.Copy(read, d.boundary.Record(func() { o, err = d.drillTarget(ctx, t) }))
		if err != nil {
			problem := findingOf(err)
			problem.Object = cmp.Or(problem.Object, t.Name)
			o.Problem, problems = &problem, append(problems, fmt.Errorf("target %s: %w", t.Name, err))
		}
		outcomes = append(outcomes, o)
	}
	removed, ofRemoved := d.changes.judgeRemoved()
	outcomes = slices.Concat(outcomes, removed)
	problems = slices.Concat(problems, ofRemoved)
	var old *project.Project
	if d.changes != nil {
		old = d.changes.old
	}
	if ctx.Err() != nil {
		problems = []error{errInterrupted}
	}
	from := &d.flags.from
	isRead := func(path string) bool {
		return read[outfile.Resolved(path)] || read[outfile.Resolved(from.version.Path(path))]
	}
	edits := project.Edits{Files: from.edits, IsRead: isRead}
	result := project.NewResult(d.project, old, from.name, outcomes, edits)
	result.Repeat = d.command()
	result.Notes = append(result.Notes, from.version.Behind(ctx)...)
	if d.changes != nil {
		result.Notes = slices.Concat(d.changes.setAside, result.Notes) // They say why the files in other notes are not judged.
	}
	return result, errors.Join(problems...)
}

// command returns the command line that drills the change again.
func (d *projectDrill) command() string {
	f := d.flags
	words := slices.Concat([]string{"fauxkube", "drill", "--from", f.from.name}, f.download.words(), f.trialWords(), f.judgingWords())
	return layout.Command(words...)
}

// drillTarget returns an outcome even if there is an error.
func (d *projectDrill) drillTarget(ctx context.Context, t *project.Target) (*project.Outcome, error) {
	f := targetFlags(d.project, t, d.flags)
	o := &project.Outcome{Name: t.Name, Repeat: f.command()}
	if ctx.Err() != nil {
		return o, errInterrupted
	}
	if f.cluster != d.cluster {
		d.app.cluster, d.cluster = nil, f.cluster
	}
	if d.changes != nil && d.changes.isUnchangedOnce(t, f) {
		o.Unchanged = true
		return o, nil
	}
	var old *project.Project
	if d.changes != nil {
		old = d.changes.old
		d.changes.setOldInputs(t, f)
		f.from.target = d.changes.linked[t]
	}
	var err error
	f.accepted, err = d.project.Weaknesses(t, old)
	if err == nil {
		_, o.Drill, err = runDrill(ctx, d.app, f)
	}
	err = d.boundary.Explain(err)
	if o.Drill != nil && len(o.Drill.Findings) > 0 {
		o.Repeat = cmp.Or(o.Drill.Findings[0].Repeat, o.Repeat)
	}
	if ctx.Err() != nil {
		err = errInterrupted
	}
	return o, err
}

// targetFlags returns the flags that drill a target. Those of the command line apply to all targets.
func targetFlags(p *project.Project, t *project.Target, given *drillFlags) *drillFlags {
	f := *given
	f.manifestFlags = manifestFlags{
		manifests: p.Paths(slices.Concat(t.Files, t.Stubs)), recursive: t.Recursive, kustomizations: p.Paths(t.Kustomize),
		values: p.Paths(t.Values), release: t.Release, prune: t.Prune, gitOps: gitOpsFlags{skipped: t.SkipSources},
	}
	if t.Chart != "" || f.hasManifests() {
		f.download = given.download
	}
	if t.Chart != "" {
		f.charts = []string{p.Path(t.Chart)}
	}
	for _, source := range slices.Sorted(maps.Keys(t.Sources)) {
		f.gitOps.folders = append(f.gitOps.folders, source+"="+p.Path(t.Sources[source]))
	}
	f.namespace, f.createNamespaces, f.retry = t.Namespace, t.CreateNamespaces, t.Retry
	f.cluster, f.nodes, f.kubernetes = p.Path(t.Cluster), count(t.Nodes), cmp.Or(given.kubernetes, versionFlag(t.Kubernetes))
	f.allowEmpty = p.MayBeEmpty(t)
	f.externalControlPlane, f.csiDrivers = t.ExternalControlPlane, t.CSIDrivers
	f.operators, f.strict = p.Path(t.Operators), given.strict || t.Strict
	for _, entry := range t.Accept {
		if entry.Inactive != "" {
			f.acceptInactive = append(f.acceptInactive, entry.Inactive)
		}
		if entry.Unready != "" {
			f.acceptUnready = append(f.acceptUnready, entry.Unready)
		}
	}
	return &f
}

// command returns the command line for a drill that may not come as far as to have one of its own.
func (f *drillFlags) command() string {
	words := append([]string{"fauxkube", "drill"}, f.runWords()...)
	if len(f.seeds) > 0 {
		words = append(words, "--seed", uintText(f.seeds[0]))
	}
	if f.from.name != "" {
		words = append(words, "--from", f.from.name)
	}
	words = append(words, f.trialWords()...)
	return layout.Command(append(words, f.judgingWords()...)...)
}
