package change

import (
	"maps"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// stateAfter returns the objects and releases that exist after d has been deployed over p, which may be nil. lookup returns the
// objects of the cluster at that time.
func stateAfter(p *manifests.Previous, d deployment, lookup manifests.Lookup) *manifests.Previous {
	next := &manifests.Previous{
		Last: d.in, Objects: map[reports.Ref]api.Object{}, Releases: manifests.Releases{}, Revisions: map[string]int{}, Lookup: lookup,
	}
	if p != nil {
		maps.Copy(next.Objects, p.Objects)
		maps.Copy(next.Revisions, p.Revisions)
	}
	for _, o := range d.in.AllRemoved() {
		delete(next.Objects, manifests.RefOf(o))
	}
	for _, o := range manifests.ObjectsIn(d.in.WithPlatform()) {
		next.Objects[manifests.RefOf(o)] = o
	}
	for _, ref := range d.madeBySteps() {
		next.Objects[ref] = nil
	}
	for _, job := range expiringJobs(d.in) {
		delete(next.Objects, manifests.RefOf(job))
	}
	next.Applied = d.in.AppliedByRef()
	addReleases(next, d.in)
	return next
}

func addReleases(p *manifests.Previous, in *manifests.Version) {
	if r := in.Chart.Release; r != nil {
		p.Releases[api.Key(r.Namespace, r.Name)] = r
	}
	for _, u := range in.Sync.ReleaseUnits() {
		key := api.Key(u.Target, u.Release)
		p.Releases[key] = in.Sync.Charts[u].Release
		p.Revisions[key]++
	}
}

func removedRefs(in *manifests.Version) (all []reports.Ref) {
	for _, o := range in.AllRemoved() {
		all = append(all, manifests.RefOf(o))
	}
	return all
}
