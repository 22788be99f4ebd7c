package usage

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const noSidecars = "a service mesh may add sidecars to the pods of its namespace, and these are not simulated"

// mayInjectSidecars reports whether a namespace, one of its pods or one of its custom objects shows that it uses Istio or Linkerd.
func (r *Record) mayInjectSidecars(namespace string) bool {
	store := r.cluster.Store()
	if o, exists := store.Get(api.Namespaces, namespace); exists && isMarkedForMesh(o) {
		return true
	}
	hasObjects := func(kind *api.Resource) bool {
		return kind.Custom && isOfMesh(kind.Group) && len(store.List(kind.Stored(), namespace, nil)) > 0
	}
	return slices.ContainsFunc(store.List(api.Pods, namespace, nil), isMarkedForMesh) || slices.ContainsFunc(store.Resources(), hasObjects)
}

func isMarkedForMesh(o api.Object) bool {
	return slices.ContainsFunc(slices.Concat(api.SortedKeys(o.GetLabels()), api.SortedKeys(o.GetAnnotations())), isOfMesh)
}

func isOfMesh(name string) bool {
	return strings.Contains(name, "istio.io") || strings.Contains(name, "linkerd.io") || name == "istio-injection"
}
