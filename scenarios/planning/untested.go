package planning

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/operators"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// requireWorkload returns an error if a step skips a workload, and nothing else in the scenario may start pods.
func (p *Plan) requireWorkload() error {
	if len(p.Skipped) == 0 || p.Cluster.Existing != nil || slices.ContainsFunc(p.AddOns.Manifests, isWorkloadManifest) ||
		slices.ContainsFunc(p.Steps, (*steps.Planned).MakesOwnPods) {
		return nil
	}
	if slices.ContainsFunc(p.Steps, IsOfManifests) { // Their reader has checked them. It knows whether they need a workload.
		return nil
	}
	for _, step := range p.Steps {
		for _, document := range step.Unserved {
			version, _ := document["apiVersion"].(string)
			kind, _ := document["kind"].(string)
			if group, _, _ := strings.Cut(version, "/"); operators.CreatesPods(group, kind, document) {
				return p.Problem(step.Line, step.Field, operators.NoWorkloadLeft(kind))
			}
		}
	}
	return nil
}

// IsOfManifests reports whether a step is the one that applies the manifests of a generated scenario.
func IsOfManifests(step *steps.Planned) bool { return step.Role == format.RoleApply }

func isWorkloadManifest(m kubectl.Manifest) bool {
	custom, ok := m.Object().(*api.Custom)
	return api.PodSpecOf(m.Object()) != nil || ok && operators.CreatesPods(m.Resource().Group, m.Resource().Kind, custom.Fields)
}
