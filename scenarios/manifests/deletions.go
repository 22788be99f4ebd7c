package manifests

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// This file finds and deletes the objects that an earlier deployment has and this one lacks.

// DroppedBy returns the objects of this version that are deleted when next is deployed over it. Files and kustomizations are
// assumed to be pruned. What a Helm upgrade deletes is not included: see replaceObjects.
func (in *Version) DroppedBy(next *Version) (all []api.Object) {
	wanted, created, wereCreated := RefSet(next.WithPlatform()), next.Creations(), in.Creations()
	for _, m := range slices.Backward(in.Applied()) {
		o := m.Object()
		mayRemain := wanted[RefOf(o)] || next.MayEncrypt(RefOf(o), in) || in.Given.MayDownload(RefOf(o), &next.Given)
		mayRemain = mayRemain || created.TakeOver(RefOf(o), wereCreated)
		if !mayRemain && (m.Unit == nil || m.Unit.Deletes(o, next.Units())) {
			all = append(all, o)
			wanted[RefOf(o)] = true
		}
	}
	if r := in.Chart.Release; r != nil && next.Chart.Release == nil {
		all = append(all, r.dropped(wanted)...)
	}
	slices.SortStableFunc(all, func(a, b api.Object) int { return rankAsHolder(a) - rankAsHolder(b) })
	return all
}

// rankAsHolder orders deletions: ordinary objects first, then definitions, then namespaces.
func rankAsHolder(o api.Object) int {
	return slices.Index([]*api.Resource{api.CustomResourceDefinitions, api.Namespaces}, api.ResourceOf(o))
}

// holdsOthers reports whether deleting an object deletes others with it: it is a definition or a namespace.
func holdsOthers(o api.Object) bool { return rankAsHolder(o) >= 0 }

// removeDropped adds the objects that an earlier version had to those that are deleted.
func (in *Version) removeDropped(v Variant, c *Cluster) {
	if v.Previous != nil {
		in.removed = append(in.removed, v.WithoutMoved(v.Previous.Last.DroppedBy(in))...)
		in.planOver(v.Previous)
	}
	for _, o := range v.Dropped {
		if stored := c.Object(RefOf(o)); stored != nil && !slices.Contains(in.removed, stored) {
			in.removed = append(in.removed, stored)
		}
	}
}

// planOver decides how the units prune and update the objects of an earlier deployment.
func (in *Version) planOver(before *Previous) {
	in.doubtOptions(before.Last)
	if in.Sync != nil {
		in.Sync.assignPruning(before.Last, in.removed)
		in.Sync.planReplacements(before)
	}
}

// cleanupDelay is half of the default progressDeadlineSeconds, so that pods which need the place of old ones can still start in time.
const cleanupDelay = format.Duration(5 * time.Minute)

// removeLast deletes what no unit prunes. Plain files do not say when that happens, so new workloads get time to replace old ones.
func (i *Installer) removeLast(in *Version, objects []api.Object) {
	ofFiles := slices.DeleteFunc(slices.Clone(objects), func(o api.Object) bool { return !i.Run.previous.isOfFiles(RefOf(o)) })
	if len(ofFiles) > 0 {
		const text = "it is assumed that objects which the files no longer have are deleted; kubectl apply does that only with --prune"
		i.Scenario.AddNote(reports.Note{Kind: reports.Assumed, Code: CodeOldVersionAssumed, Subject: "pruning", Message: text})
	}
	workloads := slices.DeleteFunc(ofFiles, func(o api.Object) bool { return !HasReplicas(o) })
	isNew := func(m kubectl.Manifest) bool { return HasReplicas(m.Object()) && !i.Run.exists(RefOf(m.Object())) }
	if len(workloads) > 0 && len(in.Chart.removed) == 0 && slices.ContainsFunc(in.All(), isNew) {
		spec := &i.Scenario.Spec
		i.after = format.After{Step: spec.Steps[len(spec.Steps)-1].Name, Pause: cleanupDelay}
		spec.Timeout += cleanupDelay
		for _, o := range workloads {
			in.doubtAbout(RefOf(o), "the files do not say when it is pruned; --prune would delete it before new pods are ready")
		}
	}
	i.Remove(objects)
}

// isOfFiles reports whether the latest deployment has applied an object with kubectl.
func (p *Previous) isOfFiles(ref reports.Ref) bool {
	_, exists := p.live(ref)
	return exists && p.Applied[ref].Unit == nil
}

// HasReplicas reports whether an object is a workload that keeps a number of pods running.
func HasReplicas(o api.Object) bool {
	_, has := api.ReplicasOf(o)
	return has
}

// WithoutMoved returns the objects that are not in v.Moved.
func (v Variant) WithoutMoved(objects []api.Object) []api.Object {
	return slices.DeleteFunc(slices.Clone(objects), func(o api.Object) bool { return slices.Contains(v.Moved, RefOf(o)) })
}

// spareMoved handles objects that move between the targets of a project. One that has left this target is not deleted. One that
// has arrived is written client-side, so that it does not conflict with its earlier field manager.
func (in *Version) spareMoved(v Variant) {
	if len(v.Moved) == 0 {
		return
	}
	in.removed = v.WithoutMoved(in.removed)
	for _, u := range in.Sync.ReleaseUnits() {
		c := in.Sync.Charts[u]
		c.removed = v.WithoutMoved(c.removed)
	}
	if r := in.Chart.Release; r != nil {
		r.serverSide = false
	}
}
