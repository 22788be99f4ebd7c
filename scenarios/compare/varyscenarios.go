package compare

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// variedScenarios is a comparison of scenarios in each cell of a sweep.
type variedScenarios struct {
	plan sweep.Plan
	// subjects has one for each cell.
	subjects []Subject
}

func newVariedScenarios(k *Kind, o Options) (Subject, error) {
	plan, err := sweep.Parse(o.Vary...)
	if err = errors.Join(err, plan.CheckCurves()); err != nil {
		return nil, err
	}
	v := &variedScenarios{plan: plan}
	for i := range plan.Cells() {
		one := o
		one.Load = func(argument string) ([]*scenarios.Scenario, error) { return o.loadWith(argument, plan.Settings(i)) }
		subject, err := k.New(one)
		if err != nil {
			return nil, err
		}
		v.subjects = append(v.subjects, subject)
	}
	return v, nil
}

// loadWith returns the scenarios of an argument with further settings.
func (o *Options) loadWith(argument string, settings []string) ([]*scenarios.Scenario, error) {
	if o.LoadWith != nil {
		return o.LoadWith(argument, settings)
	}
	if o.Load != nil {
		return nil, errors.New("with Options.Load, Options.Vary requires Options.LoadWith")
	}
	all, err := loadScenario(argument)
	for _, setting := range settings {
		for i := 0; i < len(all) && err == nil; i++ {
			err = compose.Set(all[i], setting)
		}
	}
	return all, err
}

func (v *variedScenarios) pointName(scenario string, i int) string {
	return scenario + " " + v.plan.CellName(i)
}

// Header implements Subject. The scenarios are points of curves if the values have an order, and if one metric decides everywhere.
// The first axis is that of the curves, and the second names them.
func (v *variedScenarios) Header() comparison.Header {
	h := v.subjects[0].Header()
	several, decides := len(h.Scenarios) > 1, h.Scenarios[0].Decides
	h.Scenarios = nil
	for i, subject := range v.subjects {
		for _, x := range subject.Header().Scenarios {
			curve := v.plan.Settings(i)[1:]
			if several {
				curve = slices.Insert(curve, 0, x.Name)
			}
			x.Curve = strings.Join(curve, " ")
			if a, value := v.plan[0], v.plan.Value(0, i); a.Numbers != nil {
				x.Varied, x.Value, x.Label = a.Name, a.Numbers[value], a.Values[value]
			}
			x.Name, x.Vary = v.pointName(x.Name, i), nil
			for j, a := range v.plan {
				x.Vary = append(x.Vary, comparison.Setting{Name: a.Name, Value: a.Values[v.plan.Value(j, i)]})
			}
			h.Scenarios = append(h.Scenarios, x)
		}
	}
	if slices.ContainsFunc(h.Scenarios, func(x comparison.Scenario) bool { return x.Decides != decides }) {
		for i := range h.Scenarios {
			h.Scenarios[i].Varied = ""
		}
	}
	return h
}

// Metrics implements Subject.
func (v *variedScenarios) Metrics() (all []comparison.Metric) {
	for _, subject := range v.subjects {
		for _, m := range subject.Metrics() {
			if find(all, m.Name) == nil {
				all = append(all, m)
			}
		}
	}
	return all
}

// Run implements Subject.
func (v *variedScenarios) Run(ctx context.Context, c Cell) (comparison.Run, error) {
	for i, subject := range v.subjects {
		for _, x := range subject.Header().Scenarios {
			if v.pointName(x.Name, i) != c.Scenario {
				continue
			}
			run, err := subject.Run(ctx, Cell{Scheduler: c.Scheduler, Scenario: x.Name, Seed: c.Seed})
			if err != nil {
				return run, fmt.Errorf("with %s: %w", v.plan.CellName(i), err)
			}
			run.Scenario = c.Scenario
			return run, nil
		}
	}
	return comparison.Run{}, fmt.Errorf("the comparison has no %s", c)
}
