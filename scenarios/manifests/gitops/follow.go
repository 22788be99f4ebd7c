// Package gitops follows Argo CD's Applications and Flux's Kustomizations and HelmReleases to their sources, and returns the objects
// that each would apply. Package manifests turns these units into steps.
//
// The tools' controllers are not simulated, and their own objects never reach the cluster. A source is a folder, even if downloaded,
// and nothing outside of it is read. A field that is neither followed nor known to be harmless gets a warning.
package gitops

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
)

// Options say where sources are.
type Options struct {
	// Sources maps the URL of a repository or chart, or the name of a source of Flux, to a folder.
	Sources map[string]string
	// Skip lists sources, and names of Applications, Kustomizations and HelmReleases, that are left out. "remote" means each source
	// that has no folder, and all else that needs a download or a program.
	Skip []string
	// Checkout returns the root of the git checkout that has the manifests, or "", and its remote URLs. It may be nil.
	Checkout func() (root string, remotes []string)
	// CheckoutOf, if not nil, replaces Checkout for manifests from several checkouts. It gets the file or folder of a given object.
	CheckoutOf func(path string) (root string, remotes []string)
	// Revision, if not nil, returns a folder with the files that the checkout in root has at a tag, commit or branch. It returns root
	// for the branch that the work tree stands for, and "" for a revision that is not at hand.
	Revision func(root, revision string) (folder string)
	// AwaitsChange, if not nil, reports whether a revision is a branch that has yet to get the edits of a folder in the work tree.
	// The work tree then stands for it.
	AwaitsChange func(revision, folder string) bool
	// allowsInput may be nil. See WithInputCheck.
	allowsInput func(unit Reference, input Input) bool
	// Render returns what helm template --include-crds prints.
	Render func(Chart) ([]byte, error)
	// Downloader, if not nil, provides the remote sources that Sources and Skip do not name. It takes precedence over "remote".
	Downloader Downloader
}

// Chart is a chart to render.
type Chart struct {
	Path, Release, Namespace string
	// Version, if not empty, replaces the chart's own. Subcharts are the paths of dependencies that its folder lacks, and Without the
	// names of those that it must be rendered without.
	Version            string
	Subcharts, Without []string
	// Values are YAML documents; a later one takes precedence.
	Values [][]byte
	// Flags are further arguments of helm template, such as --set=a=b.
	Flags       []string
	APIVersions []string
	KubeVersion string
	// Upgrade says that the cluster has the release, and Objects, if not nil, returns what lookup finds. Argo CD uses neither.
	Upgrade bool
	Objects func(context.Context) ([]api.Object, error)
	// LastRevision is that of the release in the cluster. RevisionGuessed says that it may not be the real one.
	LastRevision    int
	RevisionGuessed bool
	// TemplateOnly says that the objects are those of helm template, as for Argo CD. Otherwise Helm installs or upgrades a release.
	TemplateOnly bool
	// NextVersion asks for a copy of the chart whose version and appVersion are the next ones.
	NextVersion bool
}

// Environment is what a run adds to the options.
type Environment struct {
	Options
	Read folders.Read
	// Capabilities are those of the cluster and of its assumed add-ons.
	Capabilities Capabilities
	// KubeVersion is the version that charts are rendered for.
	KubeVersion string
	// Exists reports whether the cluster already has an object.
	Exists func(reports.Ref) bool
	// Stored, if not nil, returns the objects of the cluster. Releases are its Helm releases as namespace/name.
	Stored   func(context.Context) ([]api.Object, error)
	Releases []string
	// LastRevision returns the revision of one of the Releases, and whether that is a guess.
	LastRevision func(release string) (revision int, guessed bool)
	// Earlier are the units of the deployment before this one. RaisesVersions says that Render gives each chart a new version.
	Earlier        []*Unit
	RaisesVersions bool
	// Resumed are units that are read although they are suspended.
	Resumed []Reference
	// Holds has the units that do not apply their present version.
	Holds map[Reference]*Hold
	// Inactive are kinds that are not followed.
	Inactive []string
	Note     func(...reports.Note)
	// Flaws excuses mistakes. It may be nil.
	Flaws *flaws.Ledger
}

// Codes of notes.
const (
	CodeSkipped     reports.Code = "source-skipped"
	CodeNotFollowed reports.Code = "gitops-not-followed"
	CodeGivenTwice  reports.Code = "object-given-twice"
	codeUnknown     reports.Code = "secret-values-unknown"
)

// maxUnits ends a chart that generates ever new Applications.
const maxUnits = 2000

type follower struct {
	Environment
	units []*Unit
	known catalog
	// others are the objects of the tools that are no units.
	others []Reference
	// given are the objects of the tools in the user's files.
	given    []Reference
	stage    stage
	recorder fileRecorder
	// assumed are objects that are taken to exist.
	assumed  map[Reference]bool
	searched folderIndex
	flux     installation
	// needs, guessed and refused are for the flags that get past the problems. guessed has keys of Sources.
	needs       map[string]need
	guessed     []string
	refused     []Reference
	conditional []conditional
	warnings    warningList
	problems    []error
	ofKustomize kustomize.Warnings
	notes       []reports.Note
	// withheld has the API groups that the chart of a unit does not see.
	withheld   map[Reference][]string
	renderings []rendering
	// trace has what was read for the latest unit.
	trace     *flaws.Trace
	downloads downloads
}

// Follow returns the units among the objects, and those that these apply, with parents first. It goes on after an error, so that it
// returns all of them, along with the units that could be read.
func Follow(given []Object, e Environment) ([]*Unit, error) {
	excused := len(e.Flaws.Found())
	f, err := readAll(given, e, nil)
	if err != nil {
		return nil, err
	}
	order := definitionOrder{units: f.units, renderings: f.renderings, served: f.Capabilities.Served, render: f.Render}
	if withheld := order.prematureGroups(); len(withheld) > 0 {
		e.Flaws.Truncate(excused)
		f, err = readAll(given, e, withheld)
		if err != nil {
			return nil, err
		}
	}
	f.judgeConditionals()
	f.chooseCluster()
	for _, u := range f.units {
		f.warnings.noteSkipped(u)
	}
	f.warnings.report(e.Note)
	if notes := append(f.notes, f.ofKustomize.Notes()...); notes != nil {
		e.Note(notes...)
	}
	return f.units, errors.Join(append(f.problems, f.needsError())...)
}

// readAll expands and links all units.
func readAll(given []Object, e Environment, withheld map[Reference][]string) (*follower, error) {
	f := &follower{
		Environment: e, known: catalog{}, assumed: map[Reference]bool{},
		searched: folderIndex{}, needs: map[string]need{}, withheld: withheld,
	}
	f.trace = &flaws.Trace{Source: f.recorder.recording(e.Read)}
	f.Read = f.trace.Read
	f.downloads = downloads{from: e.Downloader, read: f.Read, warnings: &f.warnings}
	f.Sources = labels.Merge(e.Sources, nil)
	f.Capabilities.Expected = slices.Clone(e.Capabilities.Expected)
	f.add(nil, given)
	f.observeBootstrap()
	for slices.ContainsFunc([]stage{wait, assumeSecrets, assumeOthers, giveUp}, f.pass) {
		if len(f.units) > maxUnits {
			return nil, f.units[maxUnits].Problem("", "more than %d applications, which is Fauxkube's limit", maxUnits)
		}
	}
	f.checkReferences()
	return f, nil
}

// checkReferences checks what can only be judged when all units are known.
func (f *follower) checkReferences() {
	for _, u := range f.units {
		f.link(u)
		if err := f.checkProject(u); err != nil && u.Hold == nil {
			f.refuse(u.Reference(), u.Fails(refusedError{err}))
		}
	}
	for _, ref := range f.others {
		if f.skips(ref) {
			continue
		}
		if err := f.validate(f.known[ref], nil); err != nil {
			f.refuse(ref, err)
		}
	}
}

// pass expands the units that can go on in a stage, and reports whether there was one. Each assumption ends the pass, since the new
// objects may make the next one unnecessary.
func (f *follower) pass(s stage) (progress bool) {
	f.stage = s
	for _, u := range patchersFirst(f.units) {
		if u.expanded {
			continue
		}
		f.trace.Paths = nil
		objects, err := f.expand(u)
		if hold := f.Holds[u.Reference()]; hold != nil {
			objects, err = hold.replace(u, err)
		}
		if errors.As(err, new(missingError)) && s < giveUp {
			continue
		}
		f.finish(u, objects, u.placePinned(objects, err))
		progress = true
		if s != wait && (s != giveUp || len(objects) > 0) {
			break
		}
	}
	return progress
}

func (f *follower) finish(u *Unit, objects []Object, err error) {
	if errors.As(err, new(absentError)) {
		err = cmp.Or(f.excuseAbsence(u), err)
	}
	switch {
	case errors.Is(err, errSkipped):
		u.Skipped = true
	case f.setsAside(u, err):
		u.Skipped, u.SetAside, objects = true, true, nil
	case err != nil:
		f.refuse(u.Reference(), u.Fails(err))
		u.Skipped, u.hidden, objects = true, u.GetKind() != HelmRelease, nil
	case len(objects) == 0 && !u.Skipped:
		f.warnings.add(CodeSkipped, "the source gives no objects", u.String())
	}
	u.expanded, u.partial = true, u.Skipped && len(objects) > 0
	f.downloads.placeDownloaded(u, objects)
	u.output = objects
	f.add(u, objects)
}

// excuseAbsence leaves out a unit whose files need not be in the checkout. It returns nil for the others.
func (f *follower) excuseAbsence(u *Unit) error {
	spec, _ := u.UnstructuredContent()["spec"].(fields)
	switch {
	case u.otherRevision:
		return f.leaveOut(u, "files of the revision "+u.revision+" that the checkout lacks", false)
	case u.Parent != nil && u.Parent.assumesLocal && bytes.Contains(encode([]any{spec["source"], spec["sources"]}), []byte(localName)):
		return f.leaveOut(u, "clusters that are registered outside of the manifests", false)
	}
	return nil
}

func (f *follower) expand(u *Unit) ([]Object, error) {
	end := f.recorder.recordFor(u)
	defer end()
	if f.skips(u.Reference()) {
		u.hidden = u.GetKind() != HelmRelease
		return nil, f.skip(u, u.GetName())
	}
	if u.Parent == nil && f.stage == wait {
		first := f.unit(Reference{Kustomization, bootstrap, bootstrap})
		if first != nil && first != u && !first.expanded {
			return nil, errWaiting // It may patch the other given units.
		}
	}
	if !u.validated {
		u.validated = true
		if err := f.validate(u.Object, u.Parent); err != nil && !f.ignores(u.Reference(), err) {
			return nil, err
		}
	}
	switch {
	case u.IsSuspended() && !slices.Contains(f.Resumed, u.Reference()):
		f.warnings.add(CodeSkipped, "suspended, so not applied, and assumed to be ready", u.String())
		return nil, errSkipped
	case u.GetKind() == Application:
		return f.application(u)
	case u.GetKind() == Kustomization:
		return f.kustomization(u)
	case u.GetKind() == HelmRelease:
		return f.helmRelease(u)
	}
	return f.applicationSet(u)
}

// add records the objects that a unit applies, or that the user has given.
func (f *follower) add(parent *Unit, objects []Object) {
	for _, o := range objects {
		ref := o.Reference()
		if parent != nil {
			ref.Namespace = cmp.Or(ref.Namespace, parent.Target)
		}
		ref.Namespace = cmp.Or(ref.Namespace, "default")
		isRepeated := parent != nil && parent.GetKind() == Application && slices.Contains(parent.Configures, ref)
		if parent == nil || isRepeated {
			f.noteGivenTwice(ref, o)
		}
		f.known[ref] = o
		f.Capabilities.Expected = append(f.Capabilities.Expected, o.definedVersions()...)
		f.flux.observeObject(o)
		if !o.ofTool(f.Inactive) {
			if parent != nil {
				parent.Objects = append(parent.Objects, o)
			}
			continue
		}
		if parent != nil && parent.GetKind() == Kustomization && o.GetNamespace() == "" && !f.skips(ref) {
			f.refuse(ref, parent.Fails(parent.WithoutNamespace(o)))
		}
		o.SetNamespace(ref.Namespace)
		f.downloads.nameRepositories(o)
		if parent != nil {
			parent.Configures = append(parent.Configures, ref)
		} else {
			f.given = append(f.given, ref)
		}
		switch same := f.unit(ref); {
		case !slices.Contains([]string{Application, applicationSet, Kustomization, HelmRelease}, o.GetKind()):
			f.addOther(parent, o)
		case same == nil:
			f.units = append(f.units, &Unit{Object: o, Parent: parent, reading: reading{follower: f}})
		case !same.expanded && same.Parent == nil: // The tool overwrites what was applied by hand.
			same.Object, same.validated = o, false
		case !same.expanded && same.Parent == parent && isRepeated: // Argo CD keeps the last one (controller/state.go).
			same.Object = o
		case !reflect.DeepEqual(same.UnstructuredContent()["spec"], o.UnstructuredContent()["spec"]):
			f.warnings.add(CodeNotFollowed, "given twice with different specs, of which the first is followed", o.String())
		}
	}
}

// noteGivenTwice notes an object of the tools that replaces an earlier one.
func (f *follower) noteGivenTwice(ref Reference, o Object) {
	first, known := f.known[ref]
	if !known || !o.ofTool(f.Inactive) || reflect.DeepEqual(first.Object["spec"], o.Object["spec"]) {
		return
	}
	f.notes = append(f.notes, reports.Note{
		Kind: reports.Skipped, Code: CodeGivenTwice, Subject: ref.String(),
		Message: ref.String() + " is given twice: the one in " + o.File + " is applied over the one in " + first.File,
	})
}

// addOther records an object of the tools that is no unit. Only a given FluxInstance is followed, since another has led here already.
func (f *follower) addOther(parent *Unit, o Object) {
	f.others = append(f.others, o.Reference())
	if o.GetKind() == "AppProject" {
		const text = "of a project's restrictions, only repositories, kinds and destination namespaces are checked"
		f.warnings.add(CodeNotFollowed, text, o.String())
	}
	if o.GetKind() != fluxInstance || f.skips(o.Reference()) {
		return
	}
	objects, err := syncOf(o)
	if err != nil {
		f.refuse(o.Reference(), err)
	}
	f.add(nil, slices.DeleteFunc(objects, func(o Object) bool {
		_, known := f.known[o.Reference()]
		return known || parent != nil && o.GetKind() == Kustomization
	}))
}

func (f *follower) unit(ref Reference) *Unit {
	if i := slices.IndexFunc(f.units, func(u *Unit) bool { return u.Reference() == ref }); i >= 0 {
		return f.units[i]
	}
	return nil
}
