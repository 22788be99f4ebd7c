package expectations

import (
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// problem describes why the expectation has not held, at the current time.
func (t *trial) problem(code reports.Code, reason reports.Reason) *reports.Problem {
	p := &reports.Problem{Code: code, Reason: reason, At: t.judge.seconds(t.judge.simulation.Now())}
	if t.judge.Revision != nil {
		p.Revision = t.judge.Revision()
	}
	return p
}

// failure is problem with the objects that the expression reads and the value that it sees.
func (t *trial) failure(code reports.Code) *reports.Problem {
	p := t.problem(code, "")
	p.Objects = t.watch.objects()
	if code == reports.CodeExpectationError {
		return p
	}
	p.Value = t.watch.program.Unmet(t.watch.view, t.kind != never)
	if t.lastProblem != "" {
		p.Reason = "NotFound"
	}
	return p
}

// longestList is the length above which a list's elements are not named in a finding.
const longestList = 100

// objects returns the objects that the expression reads by name, and the elements of the lists that it reads.
func (w *watch) objects() (all []reports.Ref) {
	for _, call := range w.program.Found.Calls() {
		if call.Key != "" {
			all = append(all, refs.To(call.Resource, call.Key))
			continue
		}
		selector, err := labels.Parse(call.Selector)
		if err != nil {
			continue // The expression cannot be evaluated either.
		}
		if list := w.view.List(call.Resource, call.Namespace, selector); len(list) <= longestList {
			for _, o := range list {
				all = append(all, refs.To(call.Resource, api.KeyOf(o)))
			}
		}
	}
	return refs.Distinct(all)
}
