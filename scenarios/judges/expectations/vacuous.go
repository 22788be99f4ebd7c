package expectations

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
)

// rejectVacuous fails what held only because everything that it looked for was missing for the whole run. A never that only
// asks whether objects exist is exempt.
func (t *trial) rejectVacuous() {
	if t.result.Verdict != reports.Held || t.spec.AllowEmpty {
		return
	}
	if t.watch.program.ReadsNothing() {
		t.result.Message = "it looks at nothing of the cluster"
		return
	}
	for _, call := range t.watch.program.Requests {
		if stats, ok := t.watch.view.Requests(call.Step, call.Since); !ok || stats.Succeeded+stats.Failed == 0 {
			t.result.Verdict, t.result.Problem = reports.Failed, t.problem(reports.CodeExpectationVacuous, "NoRequests")
			t.result.Message = fmt.Sprintf("passed only because no request of step %s was answered or failed; is there a running pod that sends them?", call.Step)
			if call.Since != "" {
				t.result.Message = fmt.Sprintf("passed only because no request of step %s was answered or failed after step %s began", call.Step, call.Since)
			}
			return
		}
	}
	found := &t.watch.program.Found
	missing := found.Vacuous(t.kind == never)
	if len(missing) == 0 && t.ranges.Searches {
		missing = found.Vacuous(false)
	}
	if len(missing) > 0 {
		t.result.Verdict, t.result.Problem = reports.Failed, t.problem(reports.CodeExpectationVacuous, "NothingFound")
		t.result.Message = fmt.Sprintf("passed only because no object was ever found: during the whole run, nothing matched %s; if that is intended, set allowEmpty: true",
			t.judge.describe(t.watch.view, missing))
		return
	}
	if missing = found.NeverGot(); len(missing) > 0 {
		t.result.Verdict, t.result.Problem = reports.Failed, t.problem(reports.CodeExpectationVacuous, "NothingFound")
		t.result.Message = fmt.Sprintf("a part of it has looked at nothing: during the whole run, nothing matched %s; "+
			"if that is intended, set allowEmpty: true", t.judge.describe(t.watch.view, missing))
		return
	}
	if nowhere := t.judge.nowhere(t.watch); len(nowhere) > 0 {
		t.result.Verdict, t.result.Problem = reports.Failed, t.problem(reports.CodeExpectationVacuous, "NoNamespace")
		t.result.Message = fmt.Sprintf("passed only because it looks into a namespace that has never existed: %s; if that is intended, set allowEmpty: true", t.judge.describe(t.watch.view, nowhere))
		return
	}
	doubts := t.judge.doubts(t.watch, t.kind == never, "during the whole run")
	if empty := t.ranges.Empty(); len(empty) > 0 {
		t.result.Verdict, t.result.Problem = reports.Failed, t.problem(reports.CodeExpectationVacuous, "EmptyList")
		t.result.Message = strings.Join(append([]string{fmt.Sprintf("passed only because %s was empty whenever it was looked at; if that is intended, set allowEmpty: true",
			strings.Join(empty, " and "))}, doubts...), "; ")
		return
	}
	if t.result.Message != "" {
		doubts = append([]string{t.result.Message}, doubts...)
	}
	t.result.Message = strings.Join(doubts, "; ")
}

// nowhere returns the lookups in namespaces that have never existed. Objects without any Namespace are not those of a cluster.
func (j *Judge) nowhere(w *watch) []expressions.Lookup {
	if len(w.view.List(api.Namespaces, "", labels.Everything())) == 0 {
		return nil
	}
	return slices.DeleteFunc(append(w.program.Found.Missed(), w.program.Found.MissedExists()...), func(l expressions.Lookup) bool {
		namespace := l.Namespace
		if l.Key != "" && l.Resource.Namespaced {
			namespace, _ = api.SplitKey(l.Key)
		}
		_, exists := w.view.Get(api.Namespaces, namespace)
		return namespace == "" || exists || j.namespaces[namespace]
	})
}

// doubts lists what an expression looked for and never found, although other parts of it did: probably a mistake in writing. That
// something never exists is what many a never is about.
func (j *Judge) doubts(w *watch, never bool, when string) (doubts []string) {
	missing := w.program.Found.Missed()
	if !never {
		missing = append(missing, w.program.Found.MissedExists()...)
	}
	if len(missing) > 0 {
		doubts = append(doubts, fmt.Sprintf("%s, nothing matched %s", when, j.describe(w.view, missing)))
	}
	for _, m := range w.metrics.valueless() {
		doubts = append(doubts, fmt.Sprintf("%s, %v had no series", when, m.metricCall))
	}
	for _, selector := range w.program.Labels {
		var objects []api.Object
		for _, r := range w.program.Reads {
			objects = append(objects, w.view.List(r, "", labels.Everything())...)
		}
		if hint, misspelled := selectorHint(selector, objects); misspelled {
			doubts = append(doubts, "nothing has the label "+selector+hint)
		}
	}
	return doubts
}

// Unfound says what the expression of a wait looked for and never found, or "".
func (w *Wait) Unfound() string {
	return strings.Join(w.judge.doubts(w.watch, false, "while it waited"), "; ")
}

// describe names lookups that found nothing, each with what was probably meant.
func (j *Judge) describe(v expressions.View, missing []expressions.Lookup) string {
	parts := make([]string, len(missing))
	for i, lookup := range missing {
		parts[i] = lookup.String() + j.hint(v, lookup)
	}
	return strings.Join(parts, ", ")
}

// hint names what was probably meant by a lookup that found nothing: the nearest namespace, name, label or value that
// exists.
func (j *Judge) hint(v expressions.View, l expressions.Lookup) string {
	namespace, name := l.Namespace, ""
	if l.Key != "" {
		namespace, name = api.SplitKey(l.Key)
	}
	if _, ok := v.Get(api.Namespaces, namespace); namespace != "" && !ok {
		return fmt.Sprintf(" (there is no namespace %s%s)", namespace, didYouMean(namespace, keysOf(v.List(api.Namespaces, "", labels.Everything()))))
	}
	if name != "" {
		return parenthesised(nameHint(l.Key, name, keysOf(v.List(l.Resource, "", labels.Everything()))))
	}
	objects := v.List(l.Resource, namespace, labels.Everything())
	if len(objects) == 0 {
		return fmt.Sprintf(" (there is no %s at all)", l.Resource.Kind)
	}
	hint, _ := selectorHint(l.Selector, objects)
	return parenthesised(hint)
}

// nameHint finds the nearest key, or one with the same name in another namespace.
func nameHint(key, name string, known []string) string {
	for _, other := range known {
		if _, its := api.SplitKey(other); its == name {
			return ": did you mean " + other + "?"
		}
	}
	return didYouMean(key, known)
}

func parenthesised(text string) string {
	if text == "" {
		return ""
	}
	return " (" + strings.TrimPrefix(text, ": ") + ")"
}

func didYouMean(name string, known []string) string {
	if near := format.Nearest(name, known); near != "" {
		return ": did you mean " + near + "?"
	}
	return ""
}

func keysOf(objects []api.Object) []string {
	keys := make([]string, len(objects))
	for i, o := range objects {
		keys[i] = api.KeyOf(o)
	}
	return keys
}

// selectorHint compares the first requirement that nothing meets with the labels that there are.
func selectorHint(text string, objects []api.Object) (hint string, misspelled bool) {
	selector, err := labels.Parse(text)
	if err != nil {
		return "", false
	}
	requirements, _ := selector.Requirements()
	for _, r := range requirements {
		var keys, values []string
		met := false
		for _, o := range objects {
			set := labels.Set(o.GetLabels())
			met = met || r.Matches(set)
			for key, value := range set { //sim:unordered both are sorted below
				keys = append(keys, key)
				if key == r.Key() {
					values = append(values, value)
				}
			}
		}
		if met {
			continue
		}
		if len(values) == 0 {
			hint = ": nothing has a label " + r.Key()
			if near := format.Nearest(r.Key(), distinct(keys)); near != "" {
				return hint + ", did you mean " + near + "?", true
			}
			return hint, false
		}
		return valueHint(r, distinct(values))
	}
	return "", false
}

func distinct(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

// shownValues is how many values of a label a hint lists.
const shownValues = 5

func valueHint(r labels.Requirement, values []string) (hint string, misspelled bool) {
	for _, wanted := range r.ValuesUnsorted() {
		if near := format.Nearest(wanted, values); near != "" {
			return fmt.Sprintf(": did you mean %s=%s?", r.Key(), near), true
		}
	}
	more := ""
	if len(values) > shownValues {
		values, more = values[:shownValues], ", ..."
	}
	return fmt.Sprintf(": %s is %s%s", r.Key(), strings.Join(values, ", "), more), false
}
