package gitops

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// Unit is an Application, ApplicationSet, Kustomization or HelmRelease with what it applies.
type Unit struct {
	Object
	// Parent applies this unit. It is nil for one that the user has given.
	Parent *Unit
	// Objects do not include the tools' own.
	Objects []Object
	// Ignored are those that a Kustomization is told not to write. Unreleased are those that differ in a chart which was edited without a
	// new version.
	Ignored, Unreleased []Object
	// Target is the namespace of objects that name none. NewNamespace, if not nil, is created unless it exists.
	Target       string
	NewNamespace *Object
	DependsOn    []*Unit
	// Unfound are the entries of dependsOn that are not in the manifests, and are assumed to be ready.
	Unfound []Reference
	// A unit of Flux is ready when all its objects are if Wait is set, and otherwise when those of HealthChecks are.
	Wait         bool
	HealthChecks []Reference
	// Configures are the tools' own objects that it applies. Reads are its sources, and the ConfigMaps and Secrets that it must have.
	Configures, Reads []Reference
	// Lacks are the inputs of which it does not get the version that it asks for.
	Lacks []Input
	// Withheld are its sources that the Downloader has refused.
	Withheld []Withheld
	// SyncOptions are those of an Application.
	SyncOptions []string
	// Release is the name of a HelmRelease's release.
	Release string
	// StorageNamespace is where Helm keeps that release. It is the HelmRelease's own namespace by default.
	StorageNamespace string
	// Upgraded is the entry of Environment.Releases that a HelmRelease upgrades, or empty.
	Upgraded string
	// Install and Upgrade are those of a HelmRelease.
	Install, Upgrade HelmAction
	Timeout          time.Duration
	Skipped          bool
	// SetAside says that it is skipped for a mistake that is excused. Nothing is assumed about its objects.
	SetAside bool
	// Hold is its entry of Environment.Holds, or nil.
	Hold *Hold
	// ServerSide says that an Application syncs, or a HelmRelease installs, with server-side apply.
	ServerSide bool
	// UpgradeServerSide is spec.upgrade.serverSideApply of a HelmRelease.
	UpgradeServerSide string
	// Files are those that its objects are made from.
	Files folders.Record
	// Shadowed are the variables of scripts that the substitution of a Kustomization has replaced.
	Shadowed []Shadowed
	// WithUnknownPorts are the objects in which a variable with an unknown value is a port.
	WithUnknownPorts []Reference

	reading
}

// reading is what the follower remembers about a unit.
type reading struct {
	follower      *follower
	dependencies  []Reference
	variablesFrom []dataReference
	server        string
	// output is Objects with the tools' own.
	output []Object
	// uses is Reads with the given objects.
	uses []Reference
	// revision is the one that the checkout stands for. otherRevision says that its files may differ.
	revision      string
	otherRevision bool
	pins          []pin
	packaged      packagedChart
	// kept are the units that it does not update although they differ.
	kept []Reference
	// wantedVersion is the version or range of a HelmRelease's chart.
	wantedVersion string
	// assumesLocal says that an ApplicationSet assumes the default name for Argo CD's own cluster.
	assumesLocal                  bool
	validated, replaced, expanded bool
	// Opaque has a digest for each object whose kind is encrypted.
	Opaque []string
	// leftOut names what the flags leave out, and partial says that there are objects besides.
	leftOut []string
	partial bool
	// unbuilt names the bases and charts that its kustomizations lack.
	unbuilt []string
	// hidden says that the unit has failed or is skipped by name, and that it may apply objects of the tools.
	hidden bool
}

// root returns the given unit that leads to this one.
func (u *Unit) root() *Unit {
	for u.Parent != nil {
		u = u.Parent
	}
	return u
}

// read records that a unit needs an object, unless the user's files have it from the start.
func (f *follower) read(u *Unit, ref Reference) {
	u.uses = append(u.uses, ref)
	if !slices.Contains(u.Reads, ref) && !slices.Contains(f.given, ref) {
		u.Reads = append(u.Reads, ref)
	}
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
