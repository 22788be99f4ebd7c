package compare

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/scenarios"
)

// ParseVary reads Options.Vary for scenarios. It is the axis of a sweep.
func ParseVary(vary []string) (sweep.Plan, error) {
	if len(vary) != 1 {
		return sweep.Plan{}, errors.New("--vary: can be given only once with scenarios; --set fixes anything else")
	}
	plan, err := sweep.Parse(vary[0])
	if err != nil {
		return plan, fmt.Errorf("--vary: %w", err)
	}
	return plan, nil
}

// variedScenarios is a comparison of scenarios with each value of a setting.
type variedScenarios struct {
	plan sweep.Plan
	// subjects has one for each value.
	subjects []Subject
}

func newVariedScenarios(k *Kind, o Options) (Subject, error) {
	plan, err := ParseVary(o.Vary)
	if err != nil {
		return nil, err
	}
	v := &variedScenarios{plan: plan}
	for i := range plan.Values {
		one := o
		one.Load = func(argument string) ([]*scenarios.Scenario, error) { return o.loadWith(argument, plan.Setting(i)) }
		subject, err := k.New(one)
		if err != nil {
			return nil, err
		}
		v.subjects = append(v.subjects, subject)
	}
	return v, nil
}

// loadWith returns the scenarios of an argument with a further setting.
func (o *Options) loadWith(argument, setting string) ([]*scenarios.Scenario, error) {
	if o.LoadWith != nil {
		return o.LoadWith(argument, setting)
	}
	if o.Load != nil {
		return nil, errors.New("with Options.Load, Options.Vary requires Options.LoadWith")
	}
	all, err := loadScenario(argument)
	for i := 0; i < len(all) && err == nil; i++ {
		err = scenarios.Set(all[i], setting)
	}
	return all, err
}

func (v *variedScenarios) pointName(scenario string, i int) string {
	return scenario + " " + v.plan.Setting(i)
}

// Header implements Subject. The scenarios are points of curves if the values have an order, and if one metric decides everywhere.
func (v *variedScenarios) Header() comparison.Header {
	h := v.subjects[0].Header()
	several, decides := len(h.Scenarios) > 1, h.Scenarios[0].Decides
	h.Scenarios = nil
	for i, subject := range v.subjects {
		for _, x := range subject.Header().Scenarios {
			if several {
				x.Curve = x.Name
			}
			if v.plan.Numbers != nil {
				x.Varied, x.Value, x.Label = v.plan.Name, v.plan.Numbers[i], v.plan.Values[i]
			}
			x.Name, x.Vary = v.pointName(x.Name, i), []comparison.Setting{{Name: v.plan.Name, Value: v.plan.Values[i]}}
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
				return run, fmt.Errorf("with %s: %w", v.plan.Setting(i), err)
			}
			run.Scenario = c.Scenario
			return run, nil
		}
	}
	return comparison.Run{}, fmt.Errorf("the comparison has no %s", c)
}
