package change

import (
	"path/filepath"
	"slices"
	"sync"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// OldVersion is an earlier version of the files that Options name.
type OldVersion struct {
	// Name says which version it is, such as origin/main.
	Name string
	// Path returns where that version has a path of the present one. The result need not exist.
	Path func(path string) string
	// Options, if not nil, and Files name the manifests of that version, if it has others. Their paths are given to Path too.
	// Only the fields that say what is deployed, and in which namespace, are used.
	Options *manifests.Options
	Files   []string
	// SetAside, if not nil, gets the notes about what is wrong in both versions when SameObjects finds no difference.
	SetAside func(...reports.Note)
	// Edits are the files that differ from that version. If it is nil, only the files that the options lead to are compared.
	Edits []diff.Edit
	// Target, if not nil, stands for these manifests among the other deployments of their repository.
	Target *Target
}

// inputs returns the files and options with which the old version is read. They keep the present paths, and lack those that are new.
func (v OldVersion) inputs(files []string, o manifests.Options) ([]string, manifests.Options) {
	check := oldInputCheck(files, o)
	if own := v.Options; own != nil {
		files, o.Recursive, o.Kustomizations, o.GitOps = v.Files, own.Recursive, own.Kustomizations, own.GitOps
		o.Chart, o.Values, o.Release, o.Helm = own.Chart, own.Values, own.Release, own.Helm
		o.Namespace, o.CreateNamespaces = own.Namespace, own.CreateNamespaces
	}
	read := o.Read
	if read == nil {
		read = folders.Disk
	}
	o.Read = folders.Elsewhere(read, v.Path)
	isNew := func(path string) bool {
		_, err := o.Read(path)
		_, isFolder := folders.List(o.Read, path)
		return err != nil && !isFolder
	}
	withoutNew := func(paths []string) []string { return slices.DeleteFunc(slices.Clone(paths), isNew) }
	o.Kustomizations, o.Values = withoutNew(o.Kustomizations), withoutNew(o.Values)
	becomesChart := func(folder string) bool {
		_, err := read(filepath.Join(folder, "Chart.yaml"))
		return err == nil && isNew(filepath.Join(folder, "Chart.yaml"))
	}
	if o.Chart != "" && (isNew(o.Chart) || becomesChart(o.Chart)) {
		o.Chart = ""
	}
	o.Helm, o.GitOps = v.renderer(o.Helm), v.sources(o.GitOps)
	if o.GitOps != nil {
		o.GitOps = gitops.WithInputCheck(*o.GitOps, check)
	}
	return withoutNew(files), o
}

func (v OldVersion) paths(present []string) (old []string) {
	for _, path := range present {
		old = append(old, v.Path(path))
	}
	return old
}

// renderer returns a renderer that reads charts and values from the paths of the old version.
func (v OldVersion) renderer(render manifests.ChartRenderer) manifests.ChartRenderer {
	if render == nil {
		return nil
	}
	return func(r manifests.ChartRequest) (manifests.RenderedChart, error) {
		r.Chart, r.Values = v.Path(r.Chart), v.paths(r.Values)
		r.Subcharts = v.paths(r.Subcharts)
		return render(r)
	}
}

// sources is like renderer for the charts of Flux and Argo CD.
func (v OldVersion) sources(present *gitops.Options) *gitops.Options {
	if present == nil || present.Render == nil {
		return present
	}
	old := *present
	old.Render = func(c gitops.Chart) ([]byte, error) {
		c.Path, c.Subcharts = v.Path(c.Path), v.paths(c.Subcharts)
		return present.Render(c)
	}
	return &old
}

// ReadOutline returns the outline of the old version of manifests, even with an error.
func (v OldVersion) ReadOutline(files []string, o manifests.Options) (manifests.Outline, error) {
	return manifests.ReadOutline(v.inputs(files, o))
}

// IsAboutComparison reports whether a note says how the versions are compared. Such a note is shown even if the run of the old version
// has it too.
func IsAboutComparison(n reports.Note) bool {
	return slices.Contains([]reports.Code{CodeSetAside, CodeOldVersionUnused, manifests.CodeInputNotAtHand, "branch-behind"}, n.Code)
}

// presentInputs records which charts and revisions the units of the present version get, and which they lack.
type presentInputs struct {
	// exact has the names of the inputs that some unit gets as it asks.
	exact  map[string]bool
	lacked map[inputOfUnit]bool
}

type inputOfUnit struct {
	unit gitops.Reference
	name string
}

// oldInputCheck returns a check that keeps the old version from using a chart or revision of the present one in place of one that it
// lacks. Otherwise a mistake in the new input would seem to be old. A unit that lacks an input in both versions keeps its substitute.
// files and o are those of the present version.
func oldInputCheck(files []string, o manifests.Options) func(gitops.Reference, gitops.Input) bool {
	present := sync.OnceValue(func() presentInputs { return readPresentInputs(files, o) })
	return func(unit gitops.Reference, input gitops.Input) bool {
		return input.Lack == "" || !present().exact[input.Name] || present().lacked[inputOfUnit{unit, input.Name}]
	}
}

func readPresentInputs(files []string, o manifests.Options) presentInputs {
	p := presentInputs{exact: map[string]bool{}, lacked: map[inputOfUnit]bool{}}
	if o.GitOps == nil {
		return p
	}
	o.GitOps = gitops.WithInputCheck(*o.GitOps, func(unit gitops.Reference, input gitops.Input) bool {
		if input.Lack == "" {
			p.exact[input.Name] = true
		} else {
			p.lacked[inputOfUnit{unit, input.Name}] = true
		}
		return true
	})
	s := &format.Scenario{SkipUnknownKinds: o.SkipUnknownKinds}
	s.Spec = format.Spec{AcceptInactive: o.AcceptInactive, AssumeAddOns: true, Kubernetes: o.Kubernetes}
	_, _ = manifests.ReadInputs(s, files, o, nil) // The present version reports its own errors.
	return p
}

// ReadOldVersion reads the old version and discards it. Its purpose is to tell the Downloader of the options which repositories that
// version names.
func ReadOldVersion(files []string, o manifests.Options, run manifests.Runner, old OldVersion) {
	files, o = old.inputs(files, o)
	if !o.Downloads() {
		return
	}
	o.GitOps = gitops.WithInputCheck(*o.GitOps, nil) // The check would read the present version, whose addresses must not count.
	o.OfChange, o.Variant.IsOld = true, true
	_, _, _ = readOld(source{files: files, options: o, run: run}) // Whoever needs the objects gets the same error.
}

// checkReplacedSources returns an error if a change replaces a remote part of -k or --chart with one that is not downloaded. These
// inputs have no unit that could be skipped, so the objects of the old part would seem to be deleted.
func checkReplacedSources(in *manifests.Version, old *manifests.Version) error {
	for _, g := range in.Completed {
		i := slices.IndexFunc(old.Completed, func(before *gitops.Given) bool { return before.Path == g.Path })
		isGone := func(address string) bool { return !slices.Contains(g.Downloaded(), address) }
		if i < 0 || !slices.ContainsFunc(old.Completed[i].Downloaded(), isGone) {
			continue
		}
		for _, w := range g.Withheld() {
			if !slices.Contains(old.Completed[i].Withheld(), w) {
				return &format.Error{File: g.Path, What: "a remote part is replaced by one that is not downloaded: " + w.Reason}
			}
		}
	}
	return nil
}
