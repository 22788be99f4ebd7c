package planning

import (
	"errors"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// installRollouts runs the controller of Argo Rollouts if the dump or the manifests have Rollouts, and checks those of the manifests.
func (p *Plan) installRollouts() error {
	p.Cluster.Rollouts = p.Imported != nil && p.Imported.HasRollouts
	var problems []error
	for _, m := range p.AddOnObjects(addons.ArgoRollouts) {
		if !api.IsRollout(m.Resource()) {
			continue
		}
		p.Cluster.Rollouts = true
		if field, err := rollouts.Validate(m.Object().(*api.Custom)); err != nil && !p.isOfDumpsRollout(m.Object(), field) {
			problems = append(problems, p.objectProblem(m, field, err))
		}
	}
	if p.Cluster.Rollouts {
		p.Cluster.RolloutsAssume = p.uncheckedKinds()
	}
	return errors.Join(problems...)
}

// uncheckedKinds returns the kinds that are accepted as inactive or left out, in lower case.
func (p *Plan) uncheckedKinds() (kinds []string) {
	for _, name := range p.Scenario.Spec.AcceptInactive {
		if r := p.Resources.ForName(name); r != nil {
			name = r.Kind
		}
		kinds = append(kinds, strings.ToLower(name))
	}
	for _, skipped := range p.SkippedKinds {
		kinds = append(kinds, strings.ToLower(skipped.Kind))
	}
	return kinds
}

// isNamedByRollouts reports whether Rollouts name objects of a custom kind. Such a kind can be accepted although no manifest has it.
func isNamedByRollouts(kind string) bool {
	return slices.Contains([]string{"analysistemplate", "clusteranalysistemplate", "virtualservice", "mapping"}, strings.ToLower(kind))
}

// isOfDumpsRollout reports whether a problem may come from a twin's own Rollout, which lacks an active Service that was not dumped.
func (p *Plan) isOfDumpsRollout(o api.Object, field string) bool {
	return field == rollouts.ActiveServiceField && p.Imported != nil && p.Imported.Baseline.Named(refs.Of(o)) != nil
}
