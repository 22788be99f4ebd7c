package change

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Target is one of several deployments in a repository. Targets know each other, so that an object that moves between them, or that
// one provides for another, is not reported as deleted or missing. The manifests are read on first use, and only once. A Target is not
// safe for concurrent use.
type Target struct {
	Name string
	// Files, Options and Old are the arguments of Over.
	Files   []string
	Options manifests.Options
	Old     OldVersion
	// Removed says that only the old version has the target.
	Removed bool
	// Differs reports whether the two versions may have different objects. If it is nil, they may.
	Differs func() bool
	// Others are the other targets.
	Others []*Target

	before, after *targetVersion
}

// targetVersion has the objects of one version of a target. It is empty if that version does not exist or cannot be read.
type targetVersion struct {
	deployment
	has map[reports.Ref]bool
	err error
}

func (from source) targetVersion() *targetVersion {
	tv, o := &targetVersion{deployment: deployment{&format.Scenario{}, &manifests.Version{}}}, from.options
	if len(from.files)+len(o.Kustomizations) == 0 && o.Chart == "" {
		return tv
	}
	o.OfChange, o.Variant.Flaws = true, flaws.Any() // The drill of the target reports its new mistakes.
	s := &format.Scenario{SkipUnknownKinds: true, FromCluster: true}
	s.Spec.AssumeAddOns, s.Spec.Kubernetes = true, o.Kubernetes
	in, err := manifests.ReadInputs(s, from.files, o, nil)
	if err != nil {
		tv.err = err
		return tv
	}
	tv = &targetVersion{deployment: deployment{s, in}, has: manifests.RefSet(in.All())}
	tv.dropCopies()
	return tv
}

// dropCopies frees the source text and the raw schemas of definitions, because the versions of all targets stay in memory. The decoded
// definitions have the schemas too, and are shared.
func (tv *targetVersion) dropCopies() {
	tv.scenario.Source = nil
	r := api.CustomResourceDefinitions
	for _, u := range tv.in.Units() {
		for _, o := range u.Objects {
			if o.GetKind() == r.Kind && tv.has[reports.Ref{Group: r.Group, Kind: r.Kind, Name: o.GetName()}] {
				o.DropSchemas()
			}
		}
	}
}

func (t *Target) differs() bool { return t.Removed || t.Differs == nil || t.Differs() }

func (t *Target) present() *targetVersion {
	switch {
	case t.after != nil:
	case t.Removed:
		t.after = source{}.targetVersion()
	default:
		t.after = source{files: t.Files, options: t.Options}.targetVersion()
	}
	return t.after
}

func (t *Target) past() *targetVersion {
	if !t.differs() {
		return t.present()
	}
	if t.before == nil {
		files, o := t.Old.inputs(t.Files, t.Options)
		t.before = source{files: files, options: o}.targetVersion()
	}
	return t.before
}

func (t *Target) isReadable() bool { return t.past().err == nil && t.present().err == nil }

// mayShare reports whether a unit that a target has never had is deployed by Flux in its cluster. t may be nil.
// A target with Kustomizations of its own is a whole cluster.
func (t *Target) mayShare(unit gitops.Reference) bool {
	isIt := func(u *gitops.Unit) bool { return u.Reference() == unit }
	isRoot := func(u *gitops.Unit) bool { return u.GetKind() == gitops.Kustomization }
	if t == nil || slices.ContainsFunc(t.past().in.Units(), isIt) || slices.ContainsFunc(t.present().in.Units(), isRoot) {
		return false
	}
	return slices.ContainsFunc(t.Others, func(other *Target) bool {
		return slices.ContainsFunc(other.present().in.Units(), isIt)
	})
}

// isApartFrom reports whether two targets cannot be in one cluster, because they have the same workload.
func (t *Target) isApartFrom(other *Target) bool {
	shares := func(a, b *targetVersion) bool {
		return slices.ContainsFunc(a.workloads(), func(ref reports.Ref) bool { return b.has[ref] })
	}
	return shares(t.past(), other.past()) || shares(t.present(), other.present())
}

// isSiblingOf reports whether two targets may be in different clusters: they have the same workload, or build their workloads from the
// same base or chart.
func (t *Target) isSiblingOf(other *Target) bool {
	a, b := t.present(), other.present()
	if t.Removed {
		a = t.past()
	}
	written := map[reports.Place]bool{}
	for _, ref := range a.workloads() {
		written[a.scenario.Places[ref]] = a.scenario.Places[ref].File != ""
	}
	return t.isApartFrom(other) || slices.ContainsFunc(b.workloads(), func(ref reports.Ref) bool { return written[b.scenario.Places[ref]] })
}

func (tv *targetVersion) workloads() (all []reports.Ref) {
	for _, o := range manifests.ObjectsIn(tv.in.Lasting()) {
		if api.PodSpecOf(o) != nil {
			all = append(all, manifests.RefOf(o))
		}
	}
	return all
}

// amongOthers returns the sources of both versions with what follows from the other targets. t may be nil.
func (t *Target) amongOthers(present, past source) (source, source) {
	if t == nil || !t.isReadable() {
		return present, past
	}
	left, arrived := t.moves()
	for _, o := range manifests.ObjectsIn(slices.Concat(left, arrived)) {
		present.options.Variant.Moved = append(present.options.Variant.Moved, manifests.RefOf(o))
	}
	past.options.Variant.Moved = present.options.Variant.Moved
	present.target = t
	if present.options.Cluster == nil {
		present.options = t.assumeFromOthers(present.options, arrived)
	}
	return present, past.withArrived(arrived)
}
