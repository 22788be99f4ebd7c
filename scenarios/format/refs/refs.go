// Package refs converts between objects of the API and the references to them that findings and notes contain.
package refs

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// Store has the objects of a cluster. cluster.Store implements it. The packages that read files import this one, and with the
// interface they do not depend on the whole simulation.
type Store interface {
	Resources() []*api.Resource
	Get(r *api.Resource, key string) (api.Object, bool)
}

// To returns a reference to the object with a key: namespace/name, or name.
func To(r *api.Resource, key string) reports.Ref {
	namespace, name := api.SplitKey(key)
	if !r.Namespaced {
		namespace = ""
	}
	return reports.Ref{Group: r.Group, Kind: r.Kind, Namespace: namespace, Name: name}
}

// Of returns a reference to an object of a kind that is served.
func Of(o api.Object) reports.Ref { return To(api.ResourceOf(o), api.KeyOf(o)) }

// Get returns the object that a reference identifies, or false if it does not exist.
func Get(store Store, ref reports.Ref) (*api.Resource, api.Object, bool) {
	all := store.Resources()
	i := slices.IndexFunc(all, func(r *api.Resource) bool { return r.Group == ref.Group && r.Kind == ref.Kind })
	if i < 0 {
		return nil, nil, false
	}
	o, ok := store.Get(all[i], api.Key(ref.Namespace, ref.Name))
	return all[i], o, ok
}

// Distinct returns the references without repetitions, in their order.
func Distinct(all []reports.Ref) []reports.Ref {
	seen := make(map[reports.Ref]bool, len(all))
	var distinct []reports.Ref
	for _, ref := range all {
		if !seen[ref] {
			seen[ref], distinct = true, append(distinct, ref)
		}
	}
	return distinct
}

// Title is how findings name an object: deployment default/web.
func Title(ref reports.Ref) string {
	return strings.ToLower(ref.Kind) + " " + api.Key(ref.Namespace, ref.Name)
}
