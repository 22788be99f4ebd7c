package cli

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
)

// fromFlag is --from, which names the version that a change is deployed over.
type fromFlag struct {
	name string
	// version is nil until open is called.
	version *revision.Version
	// options and files are those of the old version, if the project's file had other ones then.
	options *manifests.Options
	files   []string
	edits   []diff.Edit
	// notes are added to the scenario. A project has them once for all targets instead.
	notes []reports.Note
	// target is nil outside of a project.
	target *change.Target
}

func (f *fromFlag) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.name, "from", "", "git revision or `FOLDER` with the old version, over which the change is deployed")
}

// open finds the old version of the origins. The caller must call close.
func (f *fromFlag) open(a *app, origins []string) (err error) {
	switch {
	case !a.command.Flags().Changed("from"):
		return nil
	case f.name == "":
		return errors.New("--from is empty: want a git revision, such as origin/main, or a folder")
	case slices.Contains(origins, "-"):
		return errors.New("--from needs files, because standard input has no old version")
	case flagValue(a.command, "on") != "":
		return errors.New("--from needs the repository, which the pods of --on do not have: use --shard and --part")
	}
	f.version, err = revision.Open(a.ctx, f.name, origins)
	if err == nil {
		a.oldTrees = f.version.Folders()
		f.edits, err = editsSince(a.ctx, f.version)
		f.version.IsShared = a.downloads.Has
		f.version.Downloads = flagValue(a.command, "download") == "true"
		a.downloads.Restrict()
	}
	return err
}

func (f *fromFlag) close() { f.version.Close() }

// scenario returns that of the manifests, which knows the old version if there is one.
func (f *fromFlag) scenario(files []string, o manifests.Options) (*scenarios.Scenario, error) {
	if f.version == nil {
		return scenarios.FromManifests(files, o)
	}
	s, err := scenarios.FromChange(files, o, f.old())
	if err != nil {
		return nil, err
	}
	used := slices.Concat(files, o.Kustomizations, o.Values)
	for _, place := range s.Places {
		used = append(used, place.File)
	}
	s.AddNote(slices.Concat(f.notes, f.version.Gaps(used))...)
	return s, nil
}

// addTo lets options read other revisions from git, and say which dependency the old version of their chart lacks.
func (f *fromFlag) addTo(ctx context.Context, o *manifests.Options) {
	if f.version == nil || o.GitOps == nil {
		return
	}
	o.GitOps.Revision = func(root, name string) string { return f.version.Pinned(ctx, root, name) }
	o.GitOps.AwaitsChange = func(name, folder string) bool { return f.version.AwaitsChange(ctx, name, folder) }
	render, chart := o.Helm, o.Chart
	if render == nil {
		return
	}
	o.Helm = func(r manifests.ChartRequest) (manifests.RenderedChart, error) {
		rendered, err := render(r)
		problem, isMistake := errors.AsType[*format.Error](err)
		if lack := f.version.Unbuilt(r.Chart); lack != "" && isMistake && problem.File == r.Chart {
			err = &format.Error{File: chart, What: lack, Cause: err}
		}
		return rendered, err
	}
}

// old returns the version that open has found.
func (f *fromFlag) old() change.OldVersion {
	return change.OldVersion{Name: f.name, Path: f.version.Path, Options: f.options, Files: f.files, Edits: f.edits, Target: f.target}
}
