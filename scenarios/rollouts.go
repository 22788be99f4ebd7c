package scenarios

import (
	"errors"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// installRollouts runs the controller of Argo Rollouts if the dump or the manifests have Rollouts, and checks those of the manifests.
func (p *plan) installRollouts() error {
	p.cluster.Rollouts = p.imported != nil && p.imported.HasRollouts
	var problems []error
	for _, m := range p.addOnObjects(addons.ArgoRollouts) {
		if !api.IsRollout(m.Resource()) {
			continue
		}
		p.cluster.Rollouts = true
		if field, err := rollouts.Validate(m.Object().(*api.Custom)); err != nil && !p.isOfDumpsRollout(m.Object(), field) {
			problems = append(problems, p.objectProblem(m, field, err))
		}
	}
	return errors.Join(problems...)
}

// isOfDumpsRollout reports whether a problem may come from a twin's own Rollout, which lacks an active Service that was not dumped.
func (p *plan) isOfDumpsRollout(o api.Object, field string) bool {
	return field == rollouts.ActiveServiceField && p.imported != nil && p.imported.baseline.Named(refs.Of(o)) != nil
}
