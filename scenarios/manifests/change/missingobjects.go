package change

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file has the rule for objects that the manifests need and do not have:
//
//   - What the old version needs exists. A run of that version finds most of it: see Assuming.
//   - A new need fails, and its finding has the stub that accepts it.
//   - If a skipped source or a known operator may create the object, it is assumed to exist, and its users are not judged.
//
// A known operator is one with a row in package products. What skipped sources may create inside namespaces is already assumed when a
// version is read, and so are the Secrets that a workload may create: see programsecrets.go in package manifests.

// excuseMissing assumes that the objects exist which some findings report as missing, as far as the rule above allows. It adds them to
// a, and reports whether it has added anything.
func (v *Versions) excuseMissing(a *assumptions, old *manifests.Version, findings []reports.Finding) bool {
	added := v.present.scenario.DefaultNodes &&
		(&learner{assumptions: a, findings: findings, present: v.present.in}).addSharedVolumes()
	added = anyOf(added, v.addNodesOfBoundPods(a, findings))
	creators := v.creators()
	for _, f := range findings {
		for _, m := range f.Missing {
			isInOthers := v.target.findsKeysInOthers(m.Object)
			excuse := v.excuseFor(m, old, creators)
			if isInOthers || excuse != "" {
				added = anyOf(added, a.addExisting(a.withOldParts(m, old, v.present.in)))
			}
			if isInOthers || excuse == "" {
				continue
			}
			for _, user := range m.NeededBy {
				a.doubts = manifests.AppendNew(a.doubts, manifests.Doubt{Ref: user, Reason: "it needs " + m.Object.String() + excuse})
			}
		}
	}
	return added
}

// addNodesOfBoundPods adds the nodes that failing workloads have as their nodeName, if the cluster is the default one. A run takes these
// for lost nodes and not for missing ones, so it cannot judge the workloads.
func (v *Versions) addNodesOfBoundPods(a *assumptions, findings []reports.Finding) (added bool) {
	fails := func(user reports.Ref) bool {
		isIt := func(o api.Object) bool { return manifests.RefOf(o) == user && isBound(o) }
		isNamed := func(f reports.Finding) bool { return slices.Contains(f.Objects, user) }
		return slices.ContainsFunc(findings, isNamed) && slices.ContainsFunc(v.Written(), isIt)
	}
	for _, n := range (&targetVersion{deployment: v.present}).specialNodes() {
		node := manifests.RefOf(n.Objects()[0])
		isKnown := slices.ContainsFunc(a.existing, func(m reports.Missing) bool { return m.Object == node })
		if isKnown || !v.present.scenario.DefaultNodes || !slices.ContainsFunc(n.Users, fails) {
			continue
		}
		added = anyOf(added, a.addExisting(reports.Missing{Object: node, NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())}))
		for _, user := range n.Users {
			const reason = "it needs nodes that the old version does not use; check that your cluster has them"
			a.doubts = append(a.doubts, manifests.Doubt{Ref: user, Reason: reason})
		}
	}
	return added
}

// excuseFor returns a clause that says why a missing object may exist, or "" if its users fail.
func (v *Versions) excuseFor(m reports.Missing, old *manifests.Version, c creators) string {
	// The first three tests find needs of the old version that its run could not show.
	isAccounted := isAccountedFor(m, old)
	switch {
	case isAccounted && m.Object.Namespace == "", isIdleNeed(m.Object, old), v.isInheritedNeed(m, old):
		return ", which is not in the manifests; check that it exists"
	case isAccounted, slices.Contains(v.assumed.MadeUp, m.Object), v.present.in.MayEncrypt(m.Object, old):
		return ", whose contents are not known"
	case m.Object.Kind == api.Namespaces.Kind && !c.deployed[m.Object] && v.present.documents().hasRemoteBase(m.NeededBy):
		return ", which may be in a remote base that " + diff.IsSkipped
	}
	if creator, found := c.of(m.Object); found {
		return "; check that " + creator.String() + " creates that"
	}
	return ""
}

// isIdleNeed reports whether the old version lacks an object that one of its workloads without replicas names.
func isIdleNeed(ref reports.Ref, old *manifests.Version) bool {
	return !old.Provided()[ref] && slices.ContainsFunc(manifests.ObjectsIn(old.All()), func(o api.Object) bool {
		replicas, isReplicated := api.ReplicasOf(o)
		if !isReplicated || replicas.Desired > 0 || api.PodSpecOf(o) == nil || api.ResourceOf(o) == api.DaemonSets {
			return false
		}
		pod := &corev1.Pod{Spec: *api.PodSpecOf(o)}
		pod.Namespace = o.GetNamespace()
		return slices.Contains(needsOf(pod), ref)
	})
}

// hasRemoteBase reports whether one of some objects is built together with a remote base, which is skipped.
func (d *documents) hasRemoteBase(objects []reports.Ref) bool {
	isBase := func(part string) bool { return strings.Contains(part, "/") }
	return slices.ContainsFunc(d.groups, func(g manifests.Group) bool {
		hasOne := slices.ContainsFunc(objects, func(ref reports.Ref) bool { return slices.Contains(g.Objects, ref) })
		return hasOne && slices.ContainsFunc(d.leftOutOf(g), isBase)
	})
}

// creators finds the operator's object or the skipped source that may create an object.
type creators struct {
	old, present *manifests.Version
	// before and after are what known operators create in these versions.
	before, after manifests.Creations
	// deployed are the objects of the old version's manifests.
	deployed map[reports.Ref]bool
}

func (v *Versions) creators() creators {
	old, present := v.earlier.inputs(), v.present.in
	return creators{old: old, present: present, before: old.Creations(), after: present.Creations(), deployed: manifests.RefSet(old.All())}
}

// of returns what may create an object in the present version. If the old version has deployed the object itself, its creators have not
// created it, so only a new one counts.
func (c creators) of(ref reports.Ref) (creator reports.Ref, found bool) {
	var old []reports.Ref
	if c.deployed[ref] {
		old = append(c.before.Of(ref), sourcesOf(ref, c.old.Sync.SkippedUnits())...)
	}
	for _, creator := range append(c.after.Of(ref), sourcesOf(ref, c.present.Sync.SkippedUnits())...) {
		if !slices.Contains(old, creator) {
			return creator, true
		}
	}
	return creator, false
}

// sourcesOf returns the skipped units that may create an object without a namespace, such as a class. Any of them may.
// Nodes come from no source, and a namespace must exist before a unit can deploy to it.
func sourcesOf(ref reports.Ref, skipped []*gitops.Unit) (all []reports.Ref) {
	if ref.Namespace != "" || ref.Kind == api.Namespaces.Kind || ref.Kind == api.Nodes.Kind {
		return nil
	}
	for _, u := range skipped {
		all = append(all, manifests.UnitRef(u))
	}
	return all
}

// doubtsAboutReplaced returns a doubt for each object that the change drops, and that something new may create again.
func (v *Versions) doubtsAboutReplaced(deleted []reports.Ref) (all []manifests.Doubt) {
	c, kept := v.creators(), manifests.RefSet(v.present.in.All())
	for _, o := range manifests.ObjectsIn(c.old.All()) {
		if ref := manifests.RefOf(o); !kept[ref] && c.after.TakeOver(ref, c.before) {
			deleted = manifests.AppendNew(slices.Clip(deleted), ref)
		}
	}
	for _, ref := range deleted {
		if creator, found := c.of(ref); found {
			all = append(all, manifests.Doubt{Ref: ref, Reason: "check that " + creator.String() + " creates it again"})
		} else if dependency := v.newDependencyFor(ref); dependency != "" {
			reason := "the new dependency " + dependency + " may create it again, but " + diff.IsSkipped
			all = append(all, manifests.Doubt{Ref: ref, Reason: reason})
		}
	}
	return all
}

// doubtsAboutPrograms returns a doubt for each user of a Secret that a workload is assumed to create, unless that was so before.
func (v *Versions) doubtsAboutPrograms(old deployment) (all []manifests.Doubt) {
	before := old.madeBySteps()
	for _, ref := range v.present.madeBySteps() {
		n := needOf(ref, v.Written()...)
		if ref.Kind != api.Secrets.Kind || n == nil || slices.Contains(before, ref) {
			continue
		}
		for _, user := range n.Users {
			all = append(all, manifests.Doubt{Ref: user, Reason: "it needs " + ref.String() + "; check that a program creates that"})
		}
	}
	return all
}

// doubtsAboutCreators returns a doubt for each custom object that the change drops, if its operator has created something that is
// still needed.
func (v *Versions) doubtsAboutCreators() (all []manifests.Doubt) {
	c, given := v.creators(), v.present.in.Provided()
	for _, m := range v.assumed.existing {
		if given[m.Object] || len(c.after.Of(m.Object)) > 0 {
			continue
		}
		for _, creator := range c.before.Of(m.Object) {
			if n := needOf(m.Object, v.Written()...); n != nil {
				reason := n.Users[0].String() + " still needs " + m.Object.String() + ", which may be deleted with it"
				all = append(all, manifests.Doubt{Ref: creator, Reason: reason})
			}
		}
	}
	return all
}
