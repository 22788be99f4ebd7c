package lint

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// container is a container of a workload in one version. It is empty if that version lacks it.
type container struct {
	corev1.Container
	workload reports.Ref
	volumes  []corev1.Volume
	// objects are all those of the version.
	objects map[reports.Ref]api.Object
}

func containersOf(workload api.Object, objects map[reports.Ref]api.Object) (all []container) {
	if workload == nil || api.PodSpecOf(workload) == nil || isDerived(workload) {
		return nil
	}
	spec := api.PodSpecOf(workload)
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		all = append(all, container{c, refs.Of(workload), spec.Volumes, objects})
	}
	return all
}

// beside returns the reference of an object in the container's namespace.
func (c *container) beside(r *api.Resource, name string) reports.Ref {
	return refs.To(r, api.Key(c.workload.Namespace, name))
}

// inContainers makes a rule of a function that compares a container with the one of the same name in the old version.
func inContainers(find func(present, old *container) []Mistake) func(*Change) []Mistake {
	return func(d *Change) (all []Mistake) {
		before, after := byRef(d.Before), byRef(d.After)
		for _, o := range d.kept() {
			earlier := containersOf(before[refs.Of(o)], before)
			for _, c := range containersOf(o, after) {
				var old container
				if i := slices.IndexFunc(earlier, func(other container) bool { return other.Name == c.Name }); i >= 0 {
					old = earlier[i]
				}
				all = append(all, find(&c, &old)...)
			}
		}
		return all
	}
}
