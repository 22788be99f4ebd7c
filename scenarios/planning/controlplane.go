package planning

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// RefuseModelOnly returns an error for the first thing in a run that only the model of a replaced component has.
// The run plants bugs beside those of the scenario, and may have to explain where pods were placed.
func (p *Plan) RefuseModelOnly(bugs []string, explains bool) error {
	for _, c := range foreign.Components() {
		if p.Programs.File(c) == "" || p.Scenario.Spec.Store != nil {
			continue
		}
		if err := p.refuseParts(c, bugs, explains); err != nil {
			return err
		}
		if err := p.refuseMetrics(c); err != nil {
			return err
		}
	}
	return nil
}

// refuse returns the error for a field. A scenario of the library has no file.
func (p *Plan) refuse(line int, field string, err error) error {
	s := p.Scenario
	return s.Relocate(&format.Error{File: cmp.Or(s.File, s.Metadata.Name), Line: line, Field: field, What: err.Error(), Cause: err})
}

func (p *Plan) refuseParts(c foreign.Component, bugs []string, explains bool) error {
	spec := &p.Scenario.Spec
	if c == foreign.Scheduler && explains {
		return cluster.OnlyModel("explaining where a pod was placed", c)
	}
	for _, name := range slices.Concat(bugs, spec.Bugs) {
		if cluster.IsInModel(name, c) {
			return p.refuse(0, "spec.bugs", cluster.OnlyModel("the planted bug "+name, c))
		}
	}
	for i, name := range spec.Rare {
		if cluster.IsInModel(name, c) {
			return p.refuse(0, fmt.Sprintf("spec.rare[%d]", i), cluster.OnlyModel("the rare event "+name, c))
		}
	}
	for _, step := range p.Steps {
		faults, _ := step.Operation.(steps.Injections)
		for _, f := range faults {
			if cluster.IsInModel(f.Failpoint(), c) {
				return p.refuse(step.Line, step.Field, cluster.OnlyModel("the failpoint "+f.Failpoint(), c))
			}
		}
	}
	return nil
}

// refuseMetrics refuses the scheduler's own metrics, which a real program does not show.
func (p *Plan) refuseMetrics(c foreign.Component) error {
	refuse := func(line int, field, metric string) error {
		if c == foreign.Scheduler && strings.HasPrefix(metric, "scheduler_") || metric == "leader_election_master_status" {
			return p.refuse(line, field, cluster.OnlyModel("the metric "+metric, c))
		}
		return nil
	}
	read := func(line int, field string, program *expressions.Program) error {
		for _, call := range program.Metrics {
			if err := refuse(line, field, call.Name); err != nil {
				return err
			}
		}
		return nil
	}
	var problems []error
	for i, m := range p.Scenario.Spec.Measure {
		problems = append(problems, refuse(m.Line, fmt.Sprintf("spec.measure[%d]", i), m.Metric))
	}
	for i, program := range p.Expectations {
		problems = append(problems, read(p.Scenario.Spec.Expect[i].Line, fmt.Sprintf("spec.expect[%d]", i), program))
	}
	for _, step := range p.Steps {
		if waits, ok := step.Operation.(steps.Condition); ok {
			problems = append(problems, read(step.Line, step.Field, waits.Program))
		}
	}
	return cmp.Or(problems...)
}
