package change

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// This file infers the drivers, sysctls and nodes of the user's cluster from the old manifests, without a run.

// addDrivers assumes that the cluster has the unknown CSI drivers that the old version names in volumes and in unused classes.
func (a *assumptions) addDrivers(old deployment) {
	objects := manifests.ObjectsIn(old.in.All())
	for _, o := range objects {
		if name := namedDriver(o); isUnknownDriver(name) && !isUsedClass(o, objects) {
			a.Drivers = manifests.AppendNew(a.Drivers, name)
		}
	}
}

// isUnknownDriver reports whether a name is valid, and not that of a well-known driver.
func isUnknownDriver(name string) bool {
	return !volume.TraitsOf(name).Known && len(name) <= manifests.LongestDriverName && len(validation.IsDNS1123Subdomain(name)) == 0
}

// addSysctls lets the kubelets allow the sysctls that the old version sets.
func (a *assumptions) addSysctls(old deployment) {
	for _, o := range manifests.ObjectsIn(old.in.All()) {
		spec := api.Deref(api.PodSpecOf(o), corev1.PodSpec{})
		for _, s := range api.Deref(spec.SecurityContext, corev1.PodSecurityContext{}).Sysctls {
			a.Sysctls = manifests.AppendNew(a.Sysctls, s.Name)
		}
	}
}

// addSysctlsOfNeighbours adds to k the sysctls of the present version that the old versions of other targets set too.
func (v *Versions) addSysctlsOfNeighbours(a *assumptions) (added bool) {
	var wanted, shown assumptions
	wanted.addSysctls(v.present)
	if len(wanted.Sysctls) == 0 {
		return false
	}
	for _, other := range v.neighbours() {
		shown.addSysctls(other.deployment)
	}
	for _, name := range wanted.Sysctls {
		if slices.Contains(shown.Sysctls, name) && !slices.Contains(a.Sysctls, name) {
			a.Sysctls, added = append(slices.Clip(a.Sysctls), name), true
		}
	}
	return added
}

// isUsedClass reports whether an object is a class that claims may use. These claims get volumes from the learner.
func isUsedClass(o api.Object, all []api.Object) bool {
	isUser := func(user api.Object) bool { return slices.Contains(manifests.ClassesOf(user), o.GetName()) }
	return api.ResourceOf(o) == api.StorageClasses && (isDefaultClass(o) || slices.ContainsFunc(all, isUser))
}

// addLargeNodes adds nodes for the old pods that are too large for the default nodes. It reports whether it has added any.
func (a *assumptions) addLargeNodes(old deployment) bool {
	if !old.scenario.DefaultNodes || len(a.Large) > 0 {
		return false
	}
	for _, n := range old.in.Needs(old.scenario).LargeNodes() {
		node := manifests.RefOf(n.Objects()[0])
		a.existing = append(a.existing, reports.Missing{Object: node, NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())})
		a.Large = append(a.Large, n.Users...)
	}
	return len(a.Large) > 0
}

// addAdaptations records the workloads of the old version that needed no adaptation to the simulated cluster, and the Services that
// needed one. See manifests.Adaptation.
func (a *assumptions) addAdaptations(old *manifests.Version) {
	for _, o := range manifests.ObjectsIn(old.All()) {
		isAdapted := slices.ContainsFunc(old.Adaptations, func(x manifests.Adaptation) bool { return x.Ref == manifests.RefOf(o) })
		if api.PodSpecOf(o) != nil && !isAdapted {
			a.Pulling = append(a.Pulling, manifests.RefOf(o))
		}
		if isAdapted && api.ResourceOf(o) == api.Services {
			a.Unusual = append(a.Unusual, manifests.RefOf(o))
		}
	}
}
