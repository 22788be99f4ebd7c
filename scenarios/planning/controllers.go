package planning

import (
	"errors"
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
)

// checkControllerFields validates the fields of a scenario that belong to these checks.
func (p *Plan) checkControllerFields() error {
	var problems []error
	spec := &p.Scenario.Spec
	check := func(field string, texts []string, validate func(string) error) {
		for i, text := range texts {
			if err := validate(text); err != nil {
				problems = append(problems, p.Problem(0, fmt.Sprintf("%s[%d]", field, i), err))
			}
		}
	}
	check("spec.acceptWrites", spec.AcceptWrites, controllercheck.CheckExemption)
	check("spec.hunt.acceptDifferences", spec.Hunt.AcceptDifferences, controllercheck.CheckExemption)
	check("spec.keepServing", spec.KeepServing, judges.CheckServingPattern)
	for i := range spec.ReadyWhen {
		problems = append(problems, p.compileReadyRule(i))
	}
	for i, want := range spec.EndState {
		refuse := func(field, why string) {
			problems = append(problems, p.Problem(want.Line, fmt.Sprintf("spec.endState[%d].%s", i, field), errors.New(why)))
		}
		switch slashes := strings.Count(want.Object, "/"); {
		case slashes < 1 || slashes > 2 || want.Object != strings.ToLower(want.Object[:1])+want.Object[1:]:
			refuse("object", "want kind/namespace/name or kind/name, with the kind in lower case, such as configmap/default/web-*")
		case want.MaxDeletions != nil && (want.Field != "" || want.Count > 0):
			refuse("maxDeletions", "not valid with field or count")
		case want.Unique && (want.Field != "" || want.Count > 0 || want.MaxDeletions != nil):
			refuse("unique", "not valid with field, count or maxDeletions")
		case want.Field == "" && len(want.Values) > 0:
			refuse("values", "only valid with field")
		case want.Field != "" && want.Count > 0:
			refuse("count", "not valid with field")
		}
	}
	return errors.Join(problems...)
}

// compileReadyRule adds an entry of spec.readyWhen to the plan. One without a line comes from a flag or from Go.
func (p *Plan) compileReadyRule(i int) error {
	written := p.Scenario.Spec.ReadyWhen[i]
	refuse := func(field string, err error) error {
		if written.Line == 0 {
			return &format.Error{Field: "--ready-when " + written.Kind, What: err.Error(), Cause: err}
		}
		return p.Problem(written.Line, fmt.Sprintf("spec.readyWhen[%d].%s", i, field), err)
	}
	r, err := expressions.CustomKind(p.Resources, written.Kind)
	if err != nil {
		return refuse("kind", err)
	}
	if p.Readiness.RuleFor(r) != nil {
		return refuse("kind", fmt.Errorf("%s has a rule already: join the two with &&", r.Kind))
	}
	rule, err := expressions.CompileRule(written.Expression, r)
	if err != nil {
		return refuse("expression", err)
	}
	p.Readiness = append(p.Readiness, judges.ReadyRule{Resource: r, WhyFalse: rule.WhyFalse})
	return nil
}

// RequireControllers returns an error unless each controller that a scenario names is among the images that have programs. Its containers
// would otherwise run and do nothing, like those of any unknown image.
func RequireControllers(s *format.Scenario, images []string) error {
	refuse := func(field string, err error) error {
		return &format.Error{File: s.File, Field: field, What: err.Error(), Cause: err}
	}
	if s.Spec.Cluster.Autoscaler == cluster.RealKarpenter && containers.MatchImage(KarpenterImage, images) == "" {
		return refuse("spec.cluster.autoscaler", ErrNoKarpenter)
	}
	for i, image := range s.Spec.Controllers {
		if containers.MatchImage(image, images) != "" {
			continue
		}
		others := ""
		if len(images) > 0 {
			others = "; there are programs for " + strings.Join(images, ", ")
		}
		return refuse(fmt.Sprintf("spec.controllers[%d]", i), fmt.Errorf(
			"the image %q has no program: make one with `fauxkube build`, and give it with --program %s=FILE%s", image, image, others))
	}
	return nil
}
