package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// testCase is a property that was checked with all seeds of a scenario.
type testCase struct {
	name   string
	seeds  []uint64
	repeat string
	// failing are those of the seeds that have a verdict.
	failing []uint64
	// answer is that of the first failure, if it says more than the finding.
	answer      string
	failures    []string
	hostSeconds float64
	// follows names a failed client, whose case has findings that would otherwise be in this one.
	follows string
}

func (c *testCase) summary() string {
	list := func(label string, seeds []uint64) string {
		if len(seeds) == 0 {
			return ""
		}
		return fmt.Sprintf("%s: %s; ", label, strings.Trim(fmt.Sprint(seeds), "[]"))
	}
	failing := slices.Sorted(slices.Values(c.failing))
	open := slices.DeleteFunc(slices.Clone(c.seeds), func(seed uint64) bool {
		_, found := slices.BinarySearch(failing, seed)
		return found
	})
	return list("failing seeds", slices.Compact(failing)) + list("seeds without a verdict", open) + "repeat with: " + c.repeat
}

// fail records a finding of a run. Continuation lines are indented, so that only the first line of a finding starts at
// the margin.
func (c *testCase) fail(r *reports.Report, message string, details []string) {
	if len(c.seeds) == 0 {
		c.repeat = r.Repeat
	}
	if len(c.seeds) == 0 || c.seeds[len(c.seeds)-1] != r.Seed {
		c.seeds = append(c.seeds, r.Seed)
	}
	text := strings.Join(append([]string{message}, details...), "\n")
	c.failures = append(c.failures, fmt.Sprintf("seed %d: %s", r.Seed, strings.ReplaceAll(layout.Printable(text), "\n", "\n  ")))
}

// propertyOf returns the name of the test case for all findings of a source, or "" if each expectation or measure is a
// separate case.
func propertyOf(s reports.Source) string {
	switch s {
	case reports.SourceExpectation, reports.SourceMeasure:
		return ""
	case reports.SourcePromise:
		return "the cluster keeps its promises"
	case reports.SourceController:
		return "no real controller breaks down"
	case reports.SourceStep:
		return "every step is done"
	case reports.SourceRun:
		return "the run reaches its end"
	}
	return "every object is as it should be"
}

// caseList contains test cases in the order in which they were first requested.
type caseList struct {
	all   []*testCase
	byKey map[string]*testCase
}

func (l *caseList) of(source reports.Source, name string) *testCase {
	if property := propertyOf(source); property != "" {
		name = property
	}
	key := string(source) + "\x00" + name
	c := l.byKey[key]
	if c == nil {
		c = &testCase{name: name}
		l.all, l.byKey[key] = append(l.all, c), c
	}
	return c
}

// cases returns the test cases of a scenario. Each finding makes one of them fail.
func (g *group) cases() []*testCase {
	list := caseList{byKey: map[string]*testCase{}}
	for _, r := range g.runs {
		for i := range r.Expectations {
			list.of(reports.SourceExpectation, r.Expectations[i].ID).name = r.Expectations[i].Title()
		}
		for i := range r.Measures {
			list.of(reports.SourceMeasure, r.Measures[i].ID).name = r.CheckOf(&r.Measures[i])
		}
	}
	if slices.ContainsFunc(g.runs, func(r *reports.Report) bool { return len(r.Timeline) > 0 }) { // If nothing ran, no case can succeed.
		for _, source := range []reports.Source{reports.SourcePromise, reports.SourceStep, reports.SourceObject} {
			list.of(source, "")
		}
	}
	if reports.HasPlain(g.controllers()) {
		list.of(reports.SourceController, "").name = "no program fails"
	} else if len(g.controllers()) > 0 {
		list.of(reports.SourceController, "")
	}
	list.of(reports.SourceRun, "")
	for _, r := range g.runs {
		for _, f := range r.NamedFindings() {
			message := f.Message
			if propertyOf(f.Source) != "" {
				message = f.String()
			}
			c := list.of(f.Source, f.Object)
			if followsFromClient(&f) {
				c.follows = f.Cause.Text
				c = list.of(reports.SourceController, "")
				message = f.String()
			}
			if len(c.failures) == 0 {
				if a := r.AnswerTo(&f); !a.Plain {
					c.answer = fmt.Sprintf("%s. %s: %s. ", a.Text, CauseLabel(a), a.Cause)
				} else if isStatedByProgram(&f) {
					c.answer = a.Text + ". "
				}
			}
			c.fail(r, message, slices.Concat(f.Details, f.PowerLosses))
			if !f.Undecided {
				c.failing = append(c.failing, r.Seed)
			}
		}
	}
	for _, c := range list.all {
		c.hostSeconds = g.hostSeconds() / float64(len(list.all))
	}
	return list.all
}
