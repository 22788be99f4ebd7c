package hunttest

import (
	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// state has the objects that a test sees, by resource and key.
type state map[resourceName]map[string]api.Object

// resourceName is equal in all simulations, unlike the *api.Resource of a custom kind.
type resourceName struct{ group, plural string }

// of returns the objects of a resource.
func (s state) of(r *api.Resource) map[string]api.Object {
	name := resourceName{r.Stored().Group, r.Stored().Name}
	if s[name] == nil {
		s[name] = map[string]api.Object{}
	}
	return s[name]
}

func (s state) apply(changes []cluster.Change) {
	for _, change := range changes {
		if change.New == nil {
			delete(s.of(change.Resource), change.Key)
		} else {
			s.of(change.Resource)[change.Key] = change.New
		}
	}
}

// contentsOf returns the changes that would create the objects of a store.
func contentsOf(store *cluster.Store) (changes []cluster.Change) {
	for _, r := range store.Resources() {
		for _, o := range store.List(r.Stored(), "", nil) {
			changes = append(changes, cluster.Change{Resource: r, Key: api.KeyOf(o), New: o})
		}
	}
	return changes
}
