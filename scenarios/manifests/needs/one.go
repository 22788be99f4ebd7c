package needs

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// OfOne returns all that one object needs.
func OfOne(o api.Object) []*Need {
	return Of([]api.Object{o}, func(api.Object) bool { return false }).Needs(func(reports.Ref) bool { return false }).All
}

// Backends returns the Services that an object needs.
func Backends(o api.Object) (all []reports.Ref) {
	for _, n := range OfOne(o) {
		if api.ResourceOf(n.Object) == api.Services {
			all = append(all, refs.Of(n.Object))
		}
	}
	return all
}
