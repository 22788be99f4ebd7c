package planning

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/rare"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Plan is a fully parsed scenario.
type Plan struct {
	*steps.Preparation
	// Imported is nil unless the cluster begins with a dump.
	Imported     *imported
	Programs     foreign.ControlPlane
	Expectations []*expressions.Program
	Applications []*requests.Application
	Webhooks     *webhooks.Answers
	// AddOnSecrets are the Secrets that add-ons are assumed to write.
	AddOnSecrets []namedSecret
	// Tolerated name the objects that may be unready when the run ends.
	Tolerated []judges.Pattern
	// Readiness has the rules of spec.readyWhen.
	Readiness judges.Readiness
	// scannedParts counts the scenario itself and its steps, as far as Secrets has their values.
	scannedParts int
}

// Check finds everything that can be known to be wrong with a scenario before it runs. Errors are *format.Error, all
// that were found joined.
func Check(s *format.Scenario) error {
	_, err := Compile(s)
	return err
}

// Compile parses a scenario. Its errors are those of Check. If there are some, the plan is nil or incomplete.
func Compile(s *format.Scenario) (*Plan, error) {
	return CompileFor(s, foreign.RegisteredControlPlane(), variation.Variation{})
}

// CompileFor compiles a scenario for a control plane with some real programs.
func CompileFor(s *format.Scenario, programs foreign.ControlPlane, v variation.Variation) (*Plan, error) {
	s, from, err := WithCluster(s.Complete())
	if err != nil {
		return nil, err
	}
	s = withHistoryStep(s, from)
	p := &Plan{Preparation: steps.NewPreparation(s, v)}
	p.Programs, p.Builder.Programs = programs, programs
	chosen := p.beginWith(from)
	var problems []error
	if p.Cluster, err = p.Builder.Topology(steps.SendsRequests(s.Spec.Steps)); err != nil {
		problems = append(problems, err)
	}
	if chosen && p.Cluster.Autoscaler != nil && !s.Spec.Cluster.PlaceAfresh {
		p.Builder.AssumeSettled(&p.Cluster)
	}
	if p.Applications, err = p.Builder.Applications(); err != nil {
		problems = append(problems, err)
	}
	if len(problems) == 0 {
		problems = append(problems, p.requireDNS())
	}
	p.expectRealKarpenter()
	if err := p.PrepareSteps(); err != nil {
		problems = append(problems, err)
	}
	if err := p.checkDisturbances(); err != nil {
		problems = append(problems, err)
	}
	problems = append(problems, p.acceptInactive())
	if s := p.withKarpenter(); s != nil {
		return CompileFor(s, programs, v)
	}
	problems = append(problems, p.installAddOns(), p.describeWebhooks(), p.requireWorkload())
	problems = append(problems, p.checkBugsAndRareEvents(&s.Spec)...)
	for i, text := range s.Spec.AcceptUnready {
		pattern, err := judges.ParsePattern(text, p.Resources)
		if err != nil {
			problems = append(problems, p.Problem(0, fmt.Sprintf("spec.acceptUnready[%d]", i), err))
		}
		if manifests.IsAboutSkipped(s, text) {
			pattern = judges.Silent(pattern)
		}
		p.Tolerated = append(p.Tolerated, pattern)
	}
	for i, text := range s.Spec.Hunt.AcceptUnready {
		if _, err := judges.ParsePattern(text, p.Resources); err != nil {
			problems = append(problems, p.Problem(0, fmt.Sprintf("spec.hunt.acceptUnready[%d]", i), err))
		}
	}
	if err := p.checkControllerFields(); err != nil {
		problems = append(problems, err)
	}
	for i := range s.Spec.Expect {
		if err := p.compileExpectation(i); err != nil {
			problems = append(problems, err)
		}
	}
	for i := range s.Spec.Measure {
		m := &s.Spec.Measure[i]
		if err := verdict.CheckMeasure(m); err != nil {
			problems = append(problems, p.Problem(m.Line, fmt.Sprintf("spec.measure[%d]", i), err))
		} else if err := p.checkMeasuredStep(m); err != nil {
			problems = append(problems, p.Problem(m.Line, fmt.Sprintf("spec.measure[%d].fault", i), err))
		}
	}
	return p, p.Redacted(s.Relocate(errors.Join(problems...)))
}

// checkMeasuredStep refuses a time that would always be 0.
func (p *Plan) checkMeasuredStep(m *format.Measure) error {
	all := p.StepsOf(m.Fault)
	holdsForAll := func(f func(*steps.Planned) bool) bool {
		return len(all) > 0 && !slices.ContainsFunc(all, func(s *steps.Planned) bool { return !f(s) })
	}
	switch {
	case verdict.FigureOf(m).IsConvergence() && holdsForAll((*steps.Planned).OnlyLooks):
		return fmt.Errorf("step %s only reads or waits, so it has no convergence: name the step that makes the change, "+
			"or measure the wait with %s", m.Fault, catalogue.StepTime)
	case m.Metric == catalogue.StepTime && len(all) == 1 && holdsForAll((*steps.Planned).EndsAtOnce):
		return fmt.Errorf("step %s ends as soon as its fault, load or requests have begun: measure their effect with %s",
			m.Fault, catalogue.Convergence)
	}
	return nil
}

// checkBugsAndRareEvents refuses unknown names in spec.bugs and spec.rare.
func (p *Plan) checkBugsAndRareEvents(spec *format.Spec) (problems []error) {
	for i, name := range spec.Bugs {
		if all := bugNames(); !slices.Contains(all, name) {
			problems = append(problems, p.Problem(0, fmt.Sprintf("spec.bugs[%d]", i),
				unknown(name, "bug that can be planted", "bugs", all)))
		}
	}
	for i, name := range spec.Rare {
		if all := rareNames(); !slices.Contains(all, name) {
			problems = append(problems, p.Problem(0, fmt.Sprintf("spec.rare[%d]", i),
				unknown(name, "rare event that can be switched on", "rare", all)))
		}
	}
	return problems
}

// unknown says that a scenario names something that does not exist. what is such a thing, and list the command that has them all.
func unknown(name, what, list string, names []string) error {
	if near := format.Nearest(name, names); near != "" {
		return fmt.Errorf("%q is not a %s; did you mean %s?", name, what, near)
	}
	return fmt.Errorf("%q is not a %s; `fauxkube list %s` has them all", name, what, list)
}

func bugNames() (names []string) {
	for _, b := range cluster.Bugs() {
		names = append(names, b.Name)
	}
	return names
}

func rareNames() (names []string) {
	for _, e := range rare.Events() {
		names = append(names, e.Name)
	}
	return names
}

// Until has evaluations of expressions end when ctx does.
func (p *Plan) Until(ctx context.Context) {
	for _, e := range p.Expectations {
		e.Until(ctx)
	}
	for _, s := range p.Steps {
		if c, ok := s.Operation.(steps.Condition); ok {
			c.Until(ctx)
		}
	}
}

// acceptInactive finds the kinds that the scenario accepts. One that is not served must be that of an object that was
// left out: anything else is a mistake in writing.
func (p *Plan) acceptInactive() error {
	for i, name := range p.Scenario.Spec.AcceptInactive {
		if r := forNameOrKind(p.Resources, name); r != nil {
			p.Accepted = append(p.Accepted, r)
		} else if !isNamedByRollouts(name) && !p.isLeftOutOfTwin(name) && !judges.IsUnknownInput(reports.Code(name)) &&
			!slices.ContainsFunc(p.SkippedKinds, func(e *api.ErrNotServed) bool { return strings.EqualFold(e.Kind, name) }) {
			return p.Problem(0, fmt.Sprintf("spec.acceptInactive[%d]", i),
				fmt.Errorf("%q is neither a known kind nor the kind of an object in the manifests", name))
		}
	}
	return nil
}

// isLeftOutOfTwin reports whether the dump has custom objects of a kind.
func (p *Plan) isLeftOutOfTwin(kind string) bool {
	return p.Imported != nil &&
		slices.ContainsFunc(p.Imported.Custom, func(u *unstructured.Unstructured) bool { return strings.EqualFold(u.GetKind(), kind) })
}

// forNameOrKind also finds a custom resource whose singular name is not its kind, such as network-attachment-definition.
func forNameOrKind(resources *api.Table, name string) *api.Resource {
	if r := resources.ForName(name); r != nil {
		return r
	}
	for _, r := range resources.Resources() {
		if r.Custom && strings.EqualFold(r.Kind, name) {
			return resources.ForName(r.Name + "." + r.Group)
		}
	}
	return nil
}

// requireDNS refuses applications that look names up by themselves in a cluster without CoreDNS.
func (p *Plan) requireDNS() error {
	all := p.Scenario.Spec.Cluster.Applications
	i := slices.IndexFunc(all, topology.ConnectsUnasked)
	if i < 0 || p.Cluster.HasDNS() {
		return nil
	}
	err := errors.New("peers, pools and the calls of starts and probes look names up, but no CoreDNS is simulated in this cluster")
	return p.Problem(all[i].Line, fmt.Sprintf("spec.cluster.applications[%d]", i), err)
}

// InputsHash covers what the user has given to the run, except seed and mode. It encodes the scenario again, because flags
// may have changed it since it was read, and because comments do not matter.
func (p *Plan) InputsHash(bugs []string, restore []byte, duration time.Duration) uint64 {
	s := p.Scenario
	return sim.HashString(fmt.Sprintln(string(format.Encode(s)), s.SkipUnknownKinds, s.FromCluster, p.FileHashes,
		duration, bugs, sim.HashString(string(restore))))
}
