package hunt

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/roles"
)

// checks tells the steps and expectations that a hunt adds at the end of a trial from the scenario's own. The zero value has none.
type checks struct {
	// services are the keys of the Services whose addresses are checked, by the names of the steps and expectations.
	services map[string]string
	// rechecks are the names of the steps that wait for the condition of an expectation again.
	rechecks []string
}

// afterFaults is how the names of the steps end that check an expectation again.
const afterFaults = " after the faults"

// checksIn finds the checks in a scenario that was read from a text. rechecks is Trial.Rechecks.
func checksIn(s *scenarios.Scenario, rechecks []string) checks {
	c := checks{services: map[string]string{}, rechecks: rechecks}
	for i := range s.Spec.Steps {
		step := &s.Spec.Steps[i]
		wait, isWait := step.Do.(scenarios.Wait)
		c.services[step.Name] = serviceCheckedBy(string(wait))
		if rechecks == nil && isWait && strings.HasSuffix(step.Name, afterFaults) { //wording:allow A finding's file has only the name.
			c.rechecks = append(c.rechecks, step.Name)
		}
	}
	for i := range s.Spec.Expect {
		if e := &s.Spec.Expect[i]; e.Finally != "" {
			c.services[e.Name] = serviceCheckedBy(e.Finally)
		}
	}
	return c
}

// rechecks returns the value of Trial.Rechecks, which is never nil.
func (g *Ground) rechecks() []string {
	names := []string{}
	for _, step := range g.atEnd {
		if isRecheck(step) {
			names = append(names, step.Name)
		}
	}
	return names
}

func isRecheck(step format.Step) bool { return step.Role == roles.Recheck }

// findingOf classifies a finding of a report.
func (c checks) findingOf(f *reports.Finding) *Finding {
	found := &Finding{Class: classOf(f), Object: f.Object, Message: f.Message, Reported: f}
	if f.Source == reports.SourceStep || f.Source == reports.SourceExpectation {
		found.Service = c.services[f.Subject]
	}
	if found.Class == Step && slices.Contains(c.rechecks, f.Subject) {
		found.Class = Expectation
	}
	found.describe()
	return found
}
