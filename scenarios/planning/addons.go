package planning

import (
	"errors"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// installAddOns adds to the topology what the objects of add-ons need: definitions and controllers.
func (p *Plan) installAddOns() error {
	for _, kind := range p.AddOns.Assumed {
		p.Cluster.Definitions = append(p.Cluster.Definitions, kind.Definition())
	}
	err := errors.Join(p.installKEDA(), p.installRollouts(), p.installKarpenter())
	if p.Scenario.Spec.AssumeAddOns {
		p.AddOnSecrets = p.namedSecrets()
		p.NoteOnce(manifests.AssumeDrivers(&p.Cluster, p.AddOns.Manifests)...)
	}
	if p.Scenario.SkipUnknownKinds { // The flag also covers objects of these kinds that cannot be simulated.
		p.Accepted = append(p.Accepted, api.ServiceCIDRs)
		if !p.Scenario.Spec.AssumeAddOns {
			p.Accepted = append(p.Accepted, api.APIServices)
		}
		for _, kind := range p.AddOns.Assumed {
			if !p.Scenario.Spec.AssumeAddOns || !kind.AddOn.CanBeAssumed() {
				p.Accepted = append(p.Accepted, p.Resources.ForName(kind.Plural+"."+kind.Group))
			}
		}
	}
	return err
}

// objectProblem is an error about a field of an add-on's object, with its place in the file.
func (p *Plan) objectProblem(m kubectl.Manifest, field string, err error) error {
	if p.Scenario.FromCluster { // The user has named the file, and written no step.
		return p.inUsersFile(m.Problem(field, err), refs.Of(m.Object()))
	}
	return p.CommandProblem(p.AddOns.Steps[m.Object()], m.Problem(field, err))
}

// inUsersFile moves an error from the manifest of a generated step to the place where its object is written.
func (p *Plan) inUsersFile(err error, object reports.Ref) error {
	problem, hasPlace := errors.AsType[*format.Error](err)
	if place := p.Scenario.Places[object]; hasPlace && problem.File == "-" && place.File != "" {
		problem.File, problem.Line = place.File, place.Line
	}
	return err
}

// installKEDA runs KEDA if the manifests have ScaledObjects, and checks them.
func (p *Plan) installKEDA() error {
	var problems []error
	for _, m := range p.AddOnObjects(addons.KEDA) {
		if !keda.Is(m.Resource()) {
			continue
		}
		p.Cluster.KEDA = true
		if err := keda.Validate(m.Object()); err != nil && !p.Scenario.SkipUnknownKinds {
			field, what, _ := strings.Cut(err.Error(), ": ")
			problems = append(problems, p.objectProblem(m, field, errors.New(what)))
		}
	}
	return errors.Join(problems...)
}
