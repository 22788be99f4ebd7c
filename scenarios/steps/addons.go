package steps

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// usedAddOns is what the steps' manifests ask of add-ons.
type usedAddOns struct {
	// Assumed are the kinds that no manifest defines.
	Assumed []*addons.Kind
	// Manifests are all objects, of any kind.
	Manifests []kubectl.Manifest
	Steps     map[api.Object]*Planned
}

func (u *usedAddOns) assume(kind *addons.Kind) { u.Assumed = append(u.Assumed, kind) }

func (u *usedAddOns) add(step *Planned, c *kubectl.Command) {
	if u.Steps == nil {
		u.Steps = map[api.Object]*Planned{}
	}
	for _, m := range c.Manifests() {
		u.Manifests, u.Steps[m.Object()] = append(u.Manifests, m), step
	}
}

// AddOnObjects returns the objects that an add-on must handle: those of its kinds, unless the scenario accepts a kind as inactive.
func (p *Preparation) AddOnObjects(name addons.Name) (all []kubectl.Manifest) {
	for _, m := range p.AddOns.Manifests {
		accepted := slices.ContainsFunc(p.Accepted, func(r *api.Resource) bool { return api.SameKind(r, m.Resource()) })
		if addons.Of(m.Resource()) == name && !accepted {
			all = append(all, m)
		}
	}
	return all
}

// HasKarpenterObjects reports whether the dump or the steps so far have NodePools or node classes.
func (p *Preparation) HasKarpenterObjects() bool {
	return len(p.AddOnObjects(addons.Karpenter)) > 0 || p.Dump != nil && len(p.Dump.Autoscalers.NodePools) > 0
}
