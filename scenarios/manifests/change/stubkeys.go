package change

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// The stub of an assumed object has only the keys or ports that the old version uses. The real one may have more.

// addParts adds to the stubs of assumed objects the keys and ports that only the present version uses. The users of these are not
// judged. It leaves out the objects that another target deploys, since their keys are known. It reports whether it has added anything.
func (a *assumptions) addParts(old, present *manifests.Version, t *Target) (added bool) {
	before, after := manifests.ObjectsIn(old.All()), manifests.ObjectsIn(present.All())
	given := present.Provided()
	for _, m := range a.existing {
		had, wanted := partsOf(needOf(m.Object, before...)), partsOf(needOf(m.Object, after...))
		if given[m.Object] || firstLacking(wanted, had) == "" || t.getsDataFromOthers(m.Object) {
			continue
		}
		both := needOf(m.Object, slices.Concat(before, after)...)
		if !a.addExisting(reports.Missing{Object: m.Object, NeededBy: both.Users, Stubs: reports.Stubs(both.Stubs())}) {
			continue
		}
		added = true
		for _, user := range after {
			if part := firstLacking(partsOf(needOf(m.Object, user)), had); part != "" {
				reason := fmt.Sprintf("it now needs %s of %s, which is not in the manifests; check that it has that", part, m.Object)
				a.doubts = append(a.doubts, manifests.Doubt{Ref: manifests.RefOf(user), Reason: reason})
			}
		}
	}
	return added
}

// withOldParts gives the stub of an object that is already assumed all that both versions use, because it replaces the earlier stub.
func (a *assumptions) withOldParts(m reports.Missing, old, present *manifests.Version) reports.Missing {
	isAssumed := slices.ContainsFunc(a.existing, func(other reports.Missing) bool { return other.Object == m.Object })
	if both := needOf(m.Object, manifests.ObjectsIn(slices.Concat(old.All(), present.All()))...); isAssumed && len(partsOf(both)) > 0 {
		m.Stubs = reports.Stubs(both.Stubs())
	}
	return m
}

// needOf returns what some users need of an object, or nil if none of them needs it.
func needOf(ref reports.Ref, users ...api.Object) *needs.Need {
	all := needs.Of(users, func(api.Object) bool { return false }).Needs(func(other reports.Ref) bool { return other != ref }).All
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// partsOf names the keys or ports of a need, which may be nil.
func partsOf(n *needs.Need) (all []string) {
	if n == nil {
		return nil
	}
	for _, key := range n.Keys() {
		all = append(all, "the key "+key)
	}
	if service, isService := n.Object.(*corev1.Service); isService {
		for _, p := range service.Spec.Ports {
			if p.Port >= needs.FirstFreePort {
				all = append(all, "the port "+p.Name)
			} else {
				all = append(all, fmt.Sprint("the port ", p.Port))
			}
		}
	}
	return all
}

func firstLacking(wanted, existing []string) string {
	if i := slices.IndexFunc(wanted, func(part string) bool { return !slices.Contains(existing, part) }); i >= 0 {
		return wanted[i]
	}
	return ""
}
