package wording

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// WriteJUnit writes runs as JUnit XML. There is a test suite for each scenario, and a test case for each expectation,
// measure and other property, covering all seeds. A failure contains the failing seeds and the command for repeating
// the first one. A check is a case in the suite of its scenario. Those that belong to none follow in suites of their own.
func WriteJUnit(w io.Writer, runs []*reports.Report, checks ...Check) error {
	var suites []junitSuite
	for _, group := range groups(runs) {
		suite := junitSuite{name: group.name, file: group.runs[0].Scenario.File, hostSeconds: group.hostSeconds(), output: group.remarks()}
		suite.saturation, suite.costTables = group.saturation(), costTables(group.runs)
		for _, c := range group.cases() {
			test := junit.Testcase{Name: c.name, Time: fmt.Sprintf("%.3f", c.hostSeconds)}
			if len(c.failures) > 0 {
				test.Failure = &junit.Result{Message: layout.OneLine(c.answer + c.summary()), Data: strings.Join(c.failures, "\n")}
			} else if c.follows != "" {
				test.Skipped = &junit.Result{Message: layout.OneLine("not met or not decided, which follows from " + c.follows)}
			}
			suite.cases = append(suite.cases, test)
		}
		for _, n := range group.notes(reports.IsNotMeasured, false) {
			suite.cases = append(suite.cases, junit.Testcase{Name: n.Subject, Skipped: &junit.Result{Message: layout.OneLine(n.Message)}})
		}
		suites = append(suites, suite)
	}
	return writeSuites(w, withChecks(suites, checks))
}

// junitSuite is a test suite before it has a unique name.
type junitSuite struct {
	name, file  string
	hostSeconds float64
	cases       []junit.Testcase
	output      []string
	// saturation goes before the output and before the text of each failure.
	saturation []string
	costTables []string
}

// writeSuites writes JUnit XML in which no two suites, and no two cases of a suite, have the same name. CI systems identify a case by
// its class and name, and some keep only the first of several. A case's class is its suite.
func writeSuites(w io.Writer, all []junitSuite) error {
	suites := junit.Testsuites{Name: "fauxkube"}
	for id, name := range uniqueNames(all, func(s junitSuite) (string, string) { return s.name, s.file }) {
		s := &all[id]
		suite := junit.Testsuite{Name: name, ID: id, Time: fmt.Sprintf("%.3f", s.hostSeconds)}
		for _, table := range s.costTables {
			suite.AddProperty("costTable", layout.OneLine(table))
		}
		for i, caseName := range uniqueNames(s.cases, func(c junit.Testcase) (string, string) { return c.Name, "" }) {
			test := s.cases[i]
			test.Name, test.Classname = caseName, name
			if test.Failure != nil && len(s.saturation) > 0 {
				test.Failure.Message = layout.OneLine(s.saturation[0]) + "; " + test.Failure.Message
				test.Failure.Data = layout.Printable(strings.Join(s.saturation, "\n")) + "\n" + test.Failure.Data
			}
			suite.AddTestcase(test)
		}
		if output := slices.Concat(s.saturation, s.output); len(output) > 0 {
			suite.SystemOut = &junit.Output{Data: layout.Printable(strings.Join(output, "\n"))}
		}
		suites.AddSuite(suite)
	}
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	return suites.WriteXML(w)
}

// uniqueNames returns a different one-line name for each item. A name that several items have is followed by the item's file, and by a
// number if that is not enough.
func uniqueNames[T any](items []T, nameOf func(T) (name, file string)) []string {
	count := map[string]int{}
	for _, item := range items {
		name, _ := nameOf(item)
		count[layout.OneLine(name)]++
	}
	names, taken := make([]string, len(items)), map[string]bool{}
	for i, item := range items {
		name, file := nameOf(item)
		if name = layout.OneLine(name); count[name] > 1 && file != "" {
			name += " (" + layout.OneLine(file) + ")"
		}
		names[i] = name
		for n := 2; taken[names[i]] || names[i] != name && count[names[i]] > 0; n++ {
			names[i] = fmt.Sprintf("%s (%d)", name, n)
		}
		taken[names[i]] = true
	}
	return names
}

// Check is something that was checked about several runs together. It succeeded if there are no failures.
type Check struct {
	// Scenario is what the check is about. Without it, the check is in a suite of its own with the name Suite.
	Scenario    *reports.Scenario
	Suite, Name string
	Failures    []string
	// Skipped says why a check without failures has no verdict.
	Skipped string
}

// withChecks adds each check to its suite, which may be a new one.
func withChecks(suites []junitSuite, checks []Check) []junitSuite {
	scenarios := len(suites)
	for _, c := range checks {
		test := junit.Testcase{Name: c.Name}
		if len(c.Failures) > 0 {
			test.Failure = &junit.Result{Message: layout.OneLine(c.Failures[0]), Data: layout.Printable(strings.Join(c.Failures, "\n"))}
		} else if c.Skipped != "" {
			test.Skipped = &junit.Result{Message: layout.OneLine(c.Skipped)}
		}
		own, candidates := junitSuite{name: c.Suite}, suites[scenarios:]
		if c.Scenario != nil {
			own, candidates = junitSuite{name: c.Scenario.Name, file: c.Scenario.File}, suites
		}
		if i := slices.IndexFunc(candidates, func(s junitSuite) bool { return s.name == own.name && s.file == own.file }); i >= 0 {
			candidates[i].cases = append(candidates[i].cases, test)
		} else {
			own.cases = []junit.Testcase{test}
			suites = append(suites, own)
		}
	}
	return suites
}

// WriteSummaryJUnit writes the summary as JUnit XML, with a suite for each subject. Each finding is a test case that failed, or that was
// skipped if it is excused. A subject without findings has one case that passed. Notes are the suite's output.
func WriteSummaryJUnit(w io.Writer, s *reports.Summary) error {
	var suites []junitSuite
	for _, t := range s.Tallies {
		suites = append(suites, suiteOf(t, s.Command))
	}
	if len(s.Notes) > 0 {
		suites = append(suites, junitSuite{name: s.Command, output: messages(s.Notes)})
	}
	return writeSuites(w, suites)
}

func suiteOf(t *reports.Tally, command string) junitSuite {
	saturation, others := reports.SplitSaturation(t.Notes)
	suite := junitSuite{name: t.Name, file: t.File, output: messages(others), saturation: saturation}
	if len(t.Findings) == 0 {
		suite.cases = append(suite.cases, junit.Testcase{Name: command + " finds nothing"})
	}
	for _, f := range t.Findings {
		test := junit.Testcase{Name: fmt.Sprintf("%s: %s", f.Code, f.Name())}
		lines := append([]string{f.String()}, f.Details...)
		if len(f.Seeds) > 0 {
			lines = append(lines, "seeds: "+units.Numbers(f.Seeds))
		}
		if f.Repeat != "" {
			lines = append(lines, "repeat with: "+f.Repeat)
		}
		result := &junit.Result{
			Type: string(f.Code), Message: layout.OneLine(f.String()), Data: layout.Printable(strings.Join(lines, "\n")),
		}
		if f.Excuse == "" {
			test.Failure = result
		} else {
			result.Message, test.Skipped = string(f.Excuse)+": "+result.Message, result
		}
		suite.cases = append(suite.cases, test)
	}
	return suite
}

func messages(notes []reports.Note) (lines []string) {
	for _, n := range notes {
		lines = append(lines, n.Message)
	}
	return lines
}
