package reports

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// MarshalJSON adds the version and the verdict.
func (s *Summary) MarshalJSON() ([]byte, error) {
	type plain Summary
	return json.Marshal(struct {
		Version string  `json:"version"`
		Verdict Verdict `json:"verdict"`
		*plain
	}{SummaryVersion, s.Verdict(), (*plain)(s)})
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
	suites := junit.Testsuites{Name: "fauxkube"}
	for _, t := range s.Tallies {
		suites.AddSuite(t.suite(len(suites.Suites), s.Command))
	}
	if len(s.Notes) > 0 {
		suites.AddSuite(junit.Testsuite{Name: s.Command, ID: len(suites.Suites), Time: "0.000", SystemOut: notesOutput(s.Notes)})
	}
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	return suites.WriteXML(w)
}

func (t *Tally) suite(id int, command string) junit.Testsuite {
	suite := junit.Testsuite{Name: layout.OneLine(t.Name), ID: id, Time: "0.000", SystemOut: notesOutput(t.Notes)}
	if len(t.Findings) == 0 {
		suite.AddTestcase(junit.Testcase{Name: command + " finds nothing", Classname: suite.Name})
	}
	for _, f := range t.Findings {
		test := junit.Testcase{Name: layout.OneLine(fmt.Sprintf("%s: %s", f.Code, f.name())), Classname: suite.Name}
		lines := append([]string{f.String()}, f.Details...)
		if len(f.Seeds) > 0 {
			lines = append(lines, "seeds: "+layout.Numbers(f.Seeds))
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
		suite.AddTestcase(test)
	}
	return suite
}

func notesOutput(notes []Note) *junit.Output {
	if len(notes) == 0 {
		return nil
	}
	var lines []string
	for _, n := range notes {
		lines = append(lines, n.Message)
	}
	return &junit.Output{Data: layout.Printable(strings.Join(lines, "\n"))}
}

// NoteLines returns all notes for a terminal, indented and wrapped to a width.
func NoteLines(notes []Note, indent string, width int) (lines []string) {
	for _, n := range notes {
		lines = append(lines, layout.Wrap(n.Message, indent+"note: ", indent+"  ", width)...)
	}
	return lines
}
