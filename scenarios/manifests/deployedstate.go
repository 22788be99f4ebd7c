package manifests

import (
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Previous describes what earlier steps of a scenario have deployed. A nil *Previous means that this is the first deployment.
type Previous struct {
	// Last is the latest deployment, and Applied has its objects.
	Last    *Version
	Applied map[reports.Ref]applied
	// Objects are all that may exist. Some of the hooks among them have been deleted.
	Objects  map[reports.Ref]api.Object
	Releases Releases
	// Revisions has the number of revisions of each release of Flux.
	Revisions map[string]int
	Lookup    Lookup
}

// ReleaseUnits returns the HelmReleases whose charts were read. The plan may be nil.
func (p *syncPlan) ReleaseUnits() []*gitops.Unit {
	if p == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Units), func(u *gitops.Unit) bool { return p.Charts[u] == nil || u.Skipped })
}

// AllRemoved returns the objects that deploying this version deletes, including those that upgrades of HelmReleases delete.
func (in *Version) AllRemoved() []api.Object {
	all := slices.Clone(in.removed)
	for _, u := range in.Sync.ReleaseUnits() {
		all = append(all, in.Sync.Charts[u].removed...)
	}
	return all
}

func (p *Previous) has(ref reports.Ref) bool {
	if p == nil {
		return false
	}
	_, has := p.Objects[ref]
	return has
}

// live returns the manifest of an object that the latest deployment has left.
func (p *Previous) live(ref reports.Ref) (kubectl.Manifest, bool) {
	if !p.has(ref) {
		return kubectl.Manifest{}, false
	}
	m, exists := p.Applied[ref]
	return m.Manifest, exists
}

func (p *Previous) units() []*gitops.Unit {
	if p == nil {
		return nil
	}
	return p.Last.Units()
}

// exists reports whether an object is there before the manifests are applied.
func (run Runner) exists(ref reports.Ref) bool {
	return run.previous.has(ref) || run.Cluster.Object(ref) != nil
}

func (p *Previous) definitions() (all []*apiextensionsv1.CustomResourceDefinition) {
	if p == nil {
		return nil
	}
	for _, o := range p.Objects { //sim:unordered sorted below
		if d, ok := o.(*apiextensionsv1.CustomResourceDefinition); ok {
			all = append(all, d)
		}
	}
	slices.SortFunc(all, func(a, b *apiextensionsv1.CustomResourceDefinition) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// unreleased returns the objects that Helm refuses to take over: those of files, and hooks that are not deleted.
func (p *Previous) unreleased() []api.Object {
	if p == nil {
		return nil
	}
	c := &p.Last.Chart
	kept := slices.DeleteFunc(slices.Concat(c.Before, c.after), func(h hook) bool { return h.isDeleted(hookSucceeded) })
	return ObjectsIn(slices.Concat(p.Last.Plain, ObjectsOf(kept)))
}

// continueFrom makes a reader see the releases, the kinds and the objects of earlier steps.
func (r *reader) continueFrom(p *Previous) {
	if p == nil {
		return
	}
	r.lookup, r.generatedNames, r.releases = p.Lookup, p.Last.generatedNames, Releases{}
	for _, key := range api.SortedKeys(p.Releases) {
		copied := *p.Releases[key]
		copied.revisions = slices.Clip(copied.revisions)
		r.releases[key] = &copied
	}
	for _, d := range p.definitions() {
		r.resources.Expect(d)
	}
}

// lastRevision is Cluster.lastRevision, and also counts the revisions of earlier steps.
func (r *reader) lastRevision(key string) (revision int, guessed bool) {
	if p := r.variant.Previous; p != nil {
		return p.Revisions[key], false
	}
	return r.target.lastRevision(key)
}

// installedReleases returns the releases that exist before the manifests are applied.
func (r *reader) installedReleases() Releases {
	if p := r.variant.Previous; p != nil {
		return p.Releases
	}
	return r.target.releases()
}
