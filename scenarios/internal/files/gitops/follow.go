// Package gitops follows Argo CD's Applications and Flux's Kustomizations and HelmReleases to their sources, and returns the objects
// that each would apply. Package manifests turns these units into steps.
//
// The tools' controllers are not simulated, and their own objects never reach the cluster. Nothing is downloaded: a source is a folder,
// and nothing outside of it is read. A field that is neither followed nor known to be harmless gets a warning.
package gitops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/kustomize"
)

// Options say where sources are.
type Options struct {
	// Sources maps the URL of a repository or chart, or the name of a source of Flux, to a folder.
	Sources map[string]string
	// Skip lists sources, and names of Applications, Kustomizations and HelmReleases, that are left out. "remote" means each source
	// that has no folder.
	Skip []string
	// Checkout returns the root of the git checkout that has the manifests, or "", and its remote URLs. It may be nil.
	Checkout func() (root string, remotes []string)
	// Render returns what helm template --include-crds prints.
	Render func(Chart) ([]byte, error)
}

// Chart is a chart to render.
type Chart struct {
	Path, Release, Namespace string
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
}

// Environment is what a run adds to the options.
type Environment struct {
	Options
	Read folders.Read
	// APIVersions are those that the cluster serves at first.
	APIVersions []string
	// KubeVersion is the version that charts are rendered for.
	KubeVersion string
	// Exists reports whether the cluster already has an object.
	Exists func(reports.Ref) bool
	// Stored, if not nil, returns the objects of the cluster. Releases are its Helm releases as namespace/name.
	Stored   func(context.Context) ([]api.Object, error)
	Releases []string
	// LastRevision returns the revision of one of the Releases, and whether that is a guess.
	LastRevision func(release string) (revision int, guessed bool)
	// Inactive are kinds that are not followed.
	Inactive []string
	Note     func(...reports.Note)
}

// Unit is an Application, ApplicationSet, Kustomization or HelmRelease with what it applies.
type Unit struct {
	Object
	// Parent applies this unit. It is nil for one that the user has given.
	Parent *Unit
	// Objects do not include the tools' own.
	Objects []Object
	// Target is the namespace of objects that name none. NewNamespace, if not nil, is created unless it exists.
	Target       string
	NewNamespace *Object
	DependsOn    []*Unit
	// A unit of Flux is ready when all its objects are if Wait is set, and otherwise when those of HealthChecks are.
	Wait         bool
	HealthChecks []Reference
	// Namespaces are those of the tools' own objects that it applies.
	Namespaces []string
	// SyncOptions are those of an Application.
	SyncOptions []string
	// Release is the name of a HelmRelease's release.
	Release string
	// Upgraded is the entry of Environment.Releases that a HelmRelease upgrades, or empty.
	Upgraded string
	// Install and Upgrade are those of a HelmRelease.
	Install, Upgrade HelmAction
	Timeout          time.Duration
	Skipped          bool
	// ServerSide says that an Application syncs, or a HelmRelease installs, with server-side apply.
	ServerSide bool
	// UpgradeServerSide is spec.upgrade.serverSideApply of a HelmRelease.
	UpgradeServerSide string

	dependencies []Reference
	server       string
	expanded     bool
}

// MayDeployTo reports whether a unit whose source was not read is assumed to have objects in a namespace. An Application for its own
// namespace usually applies other Applications.
func (u *Unit) MayDeployTo(namespace string) bool {
	target := u.NamedNamespace()
	if u.GetKind() == HelmRelease {
		return namespace == target
	}
	return target == "" || target == namespace || u.GetKind() == Application && target == u.GetNamespace()
}

// Codes of notes.
const (
	CodeSkipped     reports.Code = "source-skipped"
	CodeNotFollowed reports.Code = "gitops-not-followed"
	codeUnknown     reports.Code = "secret-values-unknown"
)

// maxUnits ends a chart that generates ever new Applications.
const maxUnits = 2000

type follower struct {
	Environment
	units []*Unit
	known map[Reference]Object
	// remote has the users of each source that has no folder.
	remote map[string][]string
	// lastTry says that nothing more will appear, so that what is optional is not waited for.
	lastTry  bool
	warnings []warning
	problems []error

	ofKustomize kustomize.Warnings
}

type warning struct {
	code  reports.Code
	text  string
	names []string
}

// missingError says that a unit refers to an object that has not been seen. Another unit may still bring it.
type missingError struct{ error }

var errSkipped = errors.New("the source is skipped")

// Follow returns the units among the objects, and those that these apply, with parents first.
func Follow(given []Object, e Environment) ([]*Unit, error) {
	f := &follower{Environment: e, known: map[Reference]Object{}, remote: map[string][]string{}}
	f.add(nil, given)
	for f.pass(false) || f.pass(true) {
		if len(f.units) > maxUnits {
			return nil, f.units[maxUnits].Problem("", "more than %d applications, which is Fauxkube's limit", maxUnits)
		}
	}
	if err := errors.Join(append(f.problems, f.remoteError())...); err != nil {
		return nil, err
	}
	incomplete := slices.ContainsFunc(f.units, func(u *Unit) bool { return u.Skipped && u.GetKind() != HelmRelease })
	for _, u := range f.units {
		if !u.expanded {
			_, err := f.expand(u)
			f.problems = append(f.problems, err)
		}
		f.link(u, incomplete)
	}
	f.checkDestinations()
	for _, w := range f.warnings {
		e.Note(reports.Note{Kind: reports.Skipped, Code: w.code, Subject: w.text, Message: w.text + ": " + format.Abridge(w.names)})
	}
	if notes := f.ofKustomize.Notes(); notes != nil {
		e.Note(notes...)
	}
	return f.units, errors.Join(f.problems...)
}

// pass expands the units that lack nothing, and reports whether there was one. A last try stops at the first.
func (f *follower) pass(lastTry bool) (progress bool) {
	f.lastTry = lastTry
	for _, u := range f.units {
		if u.expanded {
			continue
		}
		objects, err := f.expand(u)
		switch {
		case errors.As(err, new(missingError)):
			continue
		case errors.Is(err, errSkipped):
			u.Skipped = true
		case err != nil:
			f.problems = append(f.problems, fmt.Errorf("%w (--skip-source %s leaves out this %s)", err, u.GetName(), u.GetKind()))
		case len(objects) == 0 && !u.Skipped:
			f.warn(CodeSkipped, "the source gives no objects", u.String())
		}
		u.expanded, progress = true, true
		if f.add(u, objects); lastTry {
			break
		}
	}
	return progress
}

func (f *follower) expand(u *Unit) ([]Object, error) {
	suspended, _, _ := unstructured.NestedBool(u.UnstructuredContent(), "spec", "suspend")
	switch {
	case u.GetName() == "":
		return nil, u.Problem("metadata.name", "is missing")
	case slices.Contains(f.Skip, u.GetName()) || slices.Contains(f.Skip, u.GetNamespace()+"/"+u.GetName()):
		return nil, f.skip(u)
	case suspended:
		f.warn(CodeSkipped, "suspended, so not applied, and assumed to be ready", u.String())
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

func (f *follower) skip(u *Unit) error {
	f.warn(CodeSkipped, "not tested, and assumed to be ready, because of --skip-source", u.String())
	return errSkipped
}

// add records the objects that a unit applies, or that the user has given.
func (f *follower) add(parent *Unit, objects []Object) {
	for _, o := range objects {
		ref := o.Reference()
		if parent != nil {
			ref.Namespace = cmp.Or(ref.Namespace, parent.Target)
		}
		ref.Namespace = cmp.Or(ref.Namespace, "default")
		f.known[ref], f.APIVersions = o, append(f.APIVersions, o.definedVersions()...)
		if !o.ofTool(f.Inactive) {
			if parent != nil {
				parent.Objects = append(parent.Objects, o)
			}
			continue
		}
		o.SetNamespace(ref.Namespace)
		if parent != nil && !slices.Contains(parent.Namespaces, ref.Namespace) {
			parent.Namespaces = append(parent.Namespaces, ref.Namespace)
		}
		switch same := f.unit(ref); {
		case o.GetKind() == "AppProject":
			f.warn(CodeNotFollowed, "the restrictions of projects are not checked", o.String())
		case !slices.Contains([]string{Application, "ApplicationSet", Kustomization, HelmRelease}, o.GetKind()):
		case same == nil:
			f.units = append(f.units, &Unit{Object: o, Parent: parent})
		case !same.expanded && same.Parent == nil: // The tool overwrites what was applied by hand.
			same.Object = o
		case !reflect.DeepEqual(same.UnstructuredContent()["spec"], o.UnstructuredContent()["spec"]):
			f.warn(CodeNotFollowed, "given twice with different specs, of which the first is followed", o.String())
		}
	}
}

func (f *follower) unit(ref Reference) *Unit {
	if i := slices.IndexFunc(f.units, func(u *Unit) bool { return u.Reference() == ref }); i >= 0 {
		return f.units[i]
	}
	return nil
}

// link resolves dependsOn. incomplete says that a skipped source may have more units.
func (f *follower) link(u *Unit, incomplete bool) {
	for _, ref := range u.dependencies {
		ref.Kind, ref.Namespace = u.GetKind(), cmp.Or(ref.Namespace, u.GetNamespace())
		switch other := f.unit(ref); {
		case other != nil:
			u.DependsOn = append(u.DependsOn, other)
		case ref == Reference{Kustomization, bootstrap, bootstrap}:
		case incomplete || slices.Contains(f.Skip, ref.Name) ||
			f.Exists(reports.Ref{Group: u.GroupVersionKind().Group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}):
			f.warn(CodeSkipped, "dependencies that are not in the manifests are assumed to be ready", ref.String())
		default:
			f.problems = append(f.problems, u.Problem("spec.dependsOn", "%s is not in the manifests: add it, or assume it with --skip-source %s", ref, ref.Name))
		}
	}
}

// checkDestinations refuses units for several clusters, whose objects would be mixed in one.
func (f *follower) checkDestinations() {
	var first *Unit
	for _, u := range f.units {
		if len(u.Objects) == 0 {
			continue
		}
		if u.server != "" {
			f.warn(CodeNotFollowed, "deployed to another cluster (kubeConfig or destination), which here is the same as that of the given files", u.String())
		}
		if first = cmp.Or(first, u); u.server != first.server {
			f.problems = append(f.problems, u.Problem("spec", "it is for another cluster than %s, and a run has one: leave out either with --skip-source NAME", first))
		}
	}
}

// warn adds a name to the one warning that has this text.
func (f *follower) warn(code reports.Code, text, name string) {
	i := slices.IndexFunc(f.warnings, func(w warning) bool { return w.text == text })
	if i < 0 {
		f.warnings = append(f.warnings, warning{code, text, []string{name}})
	} else if w := &f.warnings[i]; !slices.Contains(w.names, name) {
		w.names = append(w.names, name)
	}
}
