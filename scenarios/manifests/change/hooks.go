package change

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// AreOldHooks reports whether all the workloads are hooks with the same probes and number of init containers in both versions. Each
// deployment replaces hooks, so the change is not the cause of their downtime.
func (c *Change) AreOldHooks(workloads []reports.Ref) bool {
	if c.versions == nil || len(workloads) == 0 {
		return false
	}
	old, present := podsOfHooks(c.versions.earlier.in), podsOfHooks(c.deployed)
	return !slices.ContainsFunc(workloads, func(ref reports.Ref) bool { return !startAlike(old[ref], present[ref]) })
}

// podsOfHooks returns the pod spec of each object that its tool treats as a hook.
func podsOfHooks(in *manifests.Version) map[reports.Ref]*corev1.PodSpec {
	applied, ofChart := in.AppliedByRef(), manifests.RefSet(in.Chart.Objects)
	all := map[reports.Ref]*corev1.PodSpec{}
	for _, o := range manifests.ObjectsIn(in.All()) {
		if _, isApplied := applied[manifests.RefOf(o)]; !isApplied && !ofChart[manifests.RefOf(o)] {
			all[manifests.RefOf(o)] = api.PodSpecOf(o)
		}
	}
	return all
}

// startAlike reports whether two pods need the same steps to become ready. It is false for nil.
func startAlike(a, b *corev1.PodSpec) bool {
	isProbedAlike := func(x, y corev1.Container) bool {
		isEqual := equality.Semantic.DeepEqual
		return isEqual(x.ReadinessProbe, y.ReadinessProbe) && isEqual(x.StartupProbe, y.StartupProbe)
	}
	if a == nil || b == nil {
		return false
	}
	return len(a.InitContainers) == len(b.InitContainers) && slices.EqualFunc(a.Containers, b.Containers, isProbedAlike)
}

// HooksNeeding returns the hooks that need an object which the manifests provide, with all the keys that they read. If such a hook
// lacks the object in a run, it runs too early.
func (c *Change) HooksNeeding(ref reports.Ref) (all []reports.Ref) {
	in := c.deployed
	if in == nil {
		return nil
	}
	given := in.Needs(&format.Scenario{}).Get(ref)
	if given == nil || references.IsStub(given) {
		return nil
	}
	for _, hook := range manifests.ObjectsIn(in.Sync.Around(manifests.ObjectsOf(in.Chart.Before))) {
		list := needs.List{Has: func(other reports.Ref) bool { return other != ref }}
		list.Add(hook)
		if len(list.All) > 0 && hasKeys(given, list.All[0]) {
			all = append(all, manifests.RefOf(hook))
		}
	}
	return all
}
