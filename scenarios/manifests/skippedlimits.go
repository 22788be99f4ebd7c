package manifests

import (
	"reflect"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// This file limits what a change may assume of skipped sources, so that they do not hide an object that the change removes.

// ownObjects returns the objects that the last deployment applied itself. They cannot come from a skipped source, unless the
// skipped sources have changed; then it returns nil. p may be nil.
func (p *Previous) ownObjects(next *Version) map[reports.Ref]bool {
	isSame := func(a, b *gitops.Unit) bool {
		return reflect.DeepEqual(a.UnstructuredContent(), b.UnstructuredContent())
	}
	if p == nil || next.Given.IsPartial || !slices.EqualFunc(p.Last.Sync.SkippedUnits(), next.Sync.SkippedUnits(), isSame) {
		return nil
	}
	own := map[reports.Ref]bool{}
	for _, m := range p.Last.Applied() {
		own[RefOf(m.Object())] = m.Unit == nil || !m.Unit.Skipped
	}
	return own
}

// isOfOwnTemplates reports whether the given chart had a missing object, or has it as a hook that does not run. Its skipped
// dependencies must be the same as before. p may be nil.
func (in *Version) isOfOwnTemplates(missing reports.Ref, p *Previous) bool {
	if p == nil || in.Given.Chart == nil || p.Last.Given.Chart == nil || len(in.Given.LeftOut)+len(in.Units()) > 0 {
		return false
	}
	if !slices.Equal(in.Given.Chart.Request.Without, p.Last.Given.Chart.Request.Without) {
		return false
	}
	isHook := slices.Contains(in.Chart.otherHooks, reports.Ref{Kind: missing.Kind, Name: missing.Name})
	return isHook || RefSet(p.Last.Chart.Objects)[missing]
}

// keepingImmutable replaces the stubs of existing claims by those claims, which the API server would not let them update. p may be nil.
func (p *Previous) keepingImmutable(stubs []kubectl.Manifest) []kubectl.Manifest {
	for i, stub := range stubs {
		if m, exists := p.live(RefOf(stub.Object())); exists && m.Resource() == api.PersistentVolumeClaims {
			stubs[i] = m
		}
	}
	return stubs
}

// doubtNewNeeds adds a doubt for each object that needs something of a skipped source which the last deployment did not. p may be nil.
func (in *Version) doubtNewNeeds(p *Previous) {
	for _, n := range in.OfSkipped {
		covers := func(old *needs.Need) bool {
			isNew := func(key string) bool { return !slices.Contains(old.Keys(), key) }
			return RefOf(old.Object) == RefOf(n.Object) && !slices.ContainsFunc(n.Keys(), isNew)
		}
		if p == nil || slices.ContainsFunc(p.Last.OfSkipped, covers) {
			continue
		}
		in.Doubts = append(in.Doubts, Doubt{RefOf(n.Object), "it is still needed, and only a skipped source could create it"})
		in.Doubts = append(in.Doubts, DoubtsAboutUsers(n)...)
	}
}

// DoubtsAboutUsers returns a doubt for each object that needs something which only a skipped source could create.
func DoubtsAboutUsers(ofSkipped ...*needs.Need) (all []Doubt) {
	for _, n := range ofSkipped {
		for _, user := range n.Users {
			all = append(all, Doubt{user, "it now needs " + n.String() + ", which only a skipped source could create"})
		}
	}
	return all
}
