package health

import (
	"cmp"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// ControllerOf returns the object that controls another one, or nil.
func ControllerOf(store *cluster.Store, o api.Object) api.Object {
	ref := api.ControllerOf(api.Meta(o))
	if ref == nil {
		return nil
	}
	r := cmp.Or(api.ForKind(ref.APIVersion, ref.Kind), WorkloadKind(store, ref))
	if r == nil {
		return nil
	}
	key := ref.Name
	if r.Namespaced {
		key = api.Key(o.GetNamespace(), ref.Name)
	}
	if owner, ok := store.Get(r, key); ok {
		return owner
	}
	return nil
}

// TopOf returns the workload of an object, or the object if that is not simulated.
func TopOf(store *cluster.Store, o api.Object) api.Object {
	return cmp.Or(OwnerOf(store, o).Object, o)
}
