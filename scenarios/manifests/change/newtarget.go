package change

import (
	"cmp"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// The old version may lack all manifests of a target. What the new target needs from outside is then excused as in any other change.

// isNew reports whether the manifests are a change without an old version, on a cluster without workloads.
func (v *Versions) isNew() bool { return v.old == nil && v.options.Variant.Adapts }

// presentSource returns the source of the present version, with the assumptions applied if the manifests are a change.
func (v *Versions) presentSource() source {
	if v.old == nil && !v.isNew() {
		return v.source
	}
	return v.assumed.addTo(v.source)
}

// inputs returns the old version, or an empty one if it has none of the manifests.
func (e *earlier) inputs() *manifests.Version { return cmp.Or(e.in, &manifests.Version{}) }

// neighbours returns the old versions of the other targets.
func (from source) neighbours() (all []*targetVersion) {
	if t := from.target; t != nil {
		for _, other := range t.Others {
			all = append(all, other.past())
		}
	}
	return all
}

// readAlone returns the scenario of a change without an old version. Custom kinds without a definition are left out, unless they seem
// to be mistakes.
func (from source) readAlone() (*format.Scenario, error) {
	v, err := from.versions()
	var a assumptions
	for from.options.Variant.Adapts && err != nil && a.addNewKinds(err) {
		v, err = a.addTo(from).versions()
	}
	if err != nil {
		return nil, err
	}
	v.source, v.assumed = from, a
	return v.present.scenario, nil
}
