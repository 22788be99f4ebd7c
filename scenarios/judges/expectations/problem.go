package expectations

import (
	"cmp"
	"strconv"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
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

// reading says in words what the expression sees now that it has failed. It is nil if the expression has no value.
func (t *trial) reading(code reports.Code) *reports.Reading {
	if code != reports.CodeExpectationViolated && code != reports.CodeExpectationOverdue {
		return nil
	}
	r := t.watch.reading(t.kind != never, t.lastProblem)
	if t.kind == never && t.lastProblem != "" {
		r = &reports.Reading{Seen: t.lastProblem}
	}
	now := t.judge.simulation.Now()
	switch t.kind {
	case eventually:
		r.When = "after a wait of " + units.Moment(now.Sub(t.openedAt).Seconds())
	case always, never:
		r.When = "at " + units.Moment(*t.judge.seconds(now))
	}
	return r
}

// reading describes an expression that does not have the value want. absent is what it has not found, or "".
func (w *watch) reading(want bool, absent string) *reports.Reading {
	if r := w.program.Read(w.view, want); r != nil {
		return r
	}
	return &reports.Reading{Seen: cmp.Or(absent, "the condition was "+strconv.FormatBool(!want))}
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
