package planning

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

func (p *Plan) compileExpectation(i int) error {
	e := &p.Scenario.Spec.Expect[i]
	kind := "eventually"
	switch {
	case e.Always != "":
		kind = "always"
	case e.Never != "":
		kind = "never"
	case e.Finally != "":
		kind = "finally"
	}
	program, err := p.CompileExpression(e.Always + e.Never + e.Eventually + e.Finally)
	p.Expectations = append(p.Expectations, program)
	if err != nil {
		return p.Problem(e.Line, fmt.Sprintf("spec.expect[%d].%s", i, kind), err)
	}
	if kind == "eventually" && len(program.Requests) > 0 {
		return p.Problem(e.Line, fmt.Sprintf("spec.expect[%d].%s", i, kind),
			errors.New("a first request would decide it: want finally or always for what requests() says"))
	}
	if servers := cmp.Or(p.Cluster.ControlPlane.APIServers, p.Scenario.Spec.Cluster.ControlPlane.APIServers,
		steps.DefaultAPIServers); !isView(e.View, servers) {
		return p.Problem(e.Line, fmt.Sprintf("spec.expect[%d].view", i),
			fmt.Errorf("%q is not an API server of this cluster: want apiserver-0 to apiserver-%d", e.View, servers-1))
	}
	if value, constant := program.Constant(); constant && (value == (kind == "never") || !program.ReadsNothing()) { // A plain true is meant.
		return p.Problem(e.Line, fmt.Sprintf("spec.expect[%d].%s", i, kind), fmt.Errorf("it is %v whatever the cluster does", value))
	}
	return nil
}

func isView(name string, servers int) bool {
	if name == "" {
		return true
	}
	for i := range servers {
		if name == ViewName(i) {
			return true
		}
	}
	return false
}

// ViewName returns the name by which an expectation chooses an API server's view.
func ViewName(i int) string { return fmt.Sprintf("apiserver-%d", i) }

// AppendChange adds the change of an object of the cluster, with the resources that expressions know.
func (p *Plan) AppendChange(to []expectations.Change, changed *api.Resource, key string) []expectations.Change {
	if !changed.Custom {
		return append(to, expectations.Change{Resource: changed, Key: key})
	}
	for _, r := range p.CustomReads {
		if api.SameKind(r, changed) {
			to = append(to, expectations.Change{Resource: r, Key: key})
		}
	}
	return to
}

// IsExpected reports whether an expectation that is not about requests counts from a step.
func (p *Plan) IsExpected(step string) bool {
	for i, e := range p.Scenario.Spec.Expect {
		if len(p.Expectations[i].Requests) == 0 && slices.ContainsFunc([]format.After{e.After, e.From},
			func(a format.After) bool { return a.Step == step }) {
			return true
		}
	}
	return false
}

// ExpectsUnsent reports whether an expectation is about the requests of a step that were not sent.
func (p *Plan) ExpectsUnsent(step string) bool {
	for i, e := range p.Scenario.Spec.Expect {
		if len(p.Expectations[i].Requests) > 0 && syntax.Parse(e.Always+e.Never+e.Eventually+e.Finally).ReadsUnsent(step) {
			return true
		}
	}
	return false
}

// ExpressionOf returns the expression of a finding's expectation or wait, or nil.
func ExpressionOf(p *Plan, f *reports.Finding) *expressions.Program {
	if s := p.ByID[f.Subject]; f.Source == reports.SourceStep && s != nil {
		waits, _ := s.Operation.(steps.Condition)
		return waits.Program
	}
	i := slices.IndexFunc(p.Scenario.Spec.Expect, func(e format.Expectation) bool { return e.ID == f.Subject })
	if f.Source != reports.SourceExpectation || i < 0 {
		return nil
	}
	return p.Expectations[i]
}
