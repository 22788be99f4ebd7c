package reports

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// MarshalJSON adds the version, the verdict, and the notes about saturation, each after the name of its subject.
func (s *Summary) MarshalJSON() ([]byte, error) {
	type plain Summary
	var saturated []string
	for _, t := range s.Tallies {
		texts, _ := SplitSaturation(t.Notes)
		for _, text := range texts {
			saturated = append(saturated, t.Name+": "+text)
		}
	}
	return json.Marshal(struct {
		Version   string   `json:"version"`
		Verdict   Verdict  `json:"verdict"`
		Saturated []string `json:"saturated,omitempty"`
		*plain
	}{SummaryVersion, s.Verdict(), saturated, (*plain)(s)})
}

// WriteJSON writes the summary as indented JSON.
func (s *Summary) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(s)
}

// WriteJUnit writes the summary as JUnit XML, with a suite for each subject. Each finding is a test case that failed, or that was
// skipped if it is excused. A subject without findings has one case that passed. Notes are the suite's output.
func (s *Summary) WriteJUnit(w io.Writer) error {
	var suites []junitSuite
	for _, t := range s.Tallies {
		suites = append(suites, t.suite(s.Command))
	}
	if len(s.Notes) > 0 {
		suites = append(suites, junitSuite{name: s.Command, output: messages(s.Notes)})
	}
	return writeSuites(w, suites)
}

func (t *Tally) suite(command string) junitSuite {
	saturation, others := SplitSaturation(t.Notes)
	suite := junitSuite{name: t.Name, file: t.File, output: messages(others), saturation: saturation}
	if len(t.Findings) == 0 {
		suite.cases = append(suite.cases, junit.Testcase{Name: command + " finds nothing"})
	}
	for _, f := range t.Findings {
		test := junit.Testcase{Name: fmt.Sprintf("%s: %s", f.Code, f.name())}
		lines := append([]string{f.String()}, f.Details...)
		if len(f.Seeds) > 0 {
			lines = append(lines, "seeds: "+units.Numbers(f.Seeds))
		}
		if f.Repeat != "" {
			lines = append(lines, "repeat with: "+f.Repeat)
		}
		result := &junit.Result{Type: string(f.Code), Message: layout.OneLine(f.String()), Data: layout.Printable(strings.Join(lines, "\n"))}
		if f.Excuse == "" {
			test.Failure = result
		} else {
			result.Message, test.Skipped = string(f.Excuse)+": "+result.Message, result
		}
		suite.cases = append(suite.cases, test)
	}
	return suite
}

func messages(notes []Note) (lines []string) {
	for _, n := range notes {
		lines = append(lines, n.Message)
	}
	return lines
}
