package wording

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"testing"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"github.com/fauxkube/fauxkube/reports"
)

func TestJUnitNamesAreUnique(t *testing.T) {
	var runs []*reports.Report
	summary := &reports.Summary{Command: "baseline", Notes: []reports.Note{{Message: "a note"}}}
	for _, s := range []reports.Scenario{{Name: "smoke", File: "a/smoke.yaml"}, {Name: "smoke", File: "b/smoke.yaml"}, {Name: "baseline"}} {
		r := &reports.Report{Scenario: s, Expectations: []reports.Expectation{
			{ID: "expect-00000001", Text: "a  == 1", Verdict: reports.Failed},
			{ID: "expect-00000002", Text: "a == 1", Verdict: reports.Failed}, {ID: "a == 1 (2)", Verdict: reports.Failed},
		}}
		tally := &reports.Tally{Name: s.Name, File: s.File}
		tally.AddRun(r)
		runs, summary.Tallies = append(runs, r), append(summary.Tallies, tally)
	}
	for writer, write := range map[string]func(io.Writer) error{
		"reports": func(w io.Writer) error { return WriteJUnit(w, runs, Check{Suite: "baseline", Name: "a == 1"}) },
		"summary": func(w io.Writer) error { return WriteSummaryJUnit(w, summary) },
	} {
		var b bytes.Buffer
		var file junit.Testsuites
		if err := write(&b); err != nil {
			t.Fatal(err)
		}
		if err := xml.Unmarshal(b.Bytes(), &file); err != nil {
			t.Fatal(err)
		}
		var suites []string
		seen := map[[2]string]bool{}
		for _, s := range file.Suites {
			suites = append(suites, s.Name)
			for _, c := range s.Testcases {
				key := [2]string{c.Classname, c.Name}
				if seen[key] {
					t.Errorf("%s: there are two cases %q", writer, key)
				}
				seen[key] = true
			}
		}
		want := []string{"smoke (a/smoke.yaml)", "smoke (b/smoke.yaml)", "baseline", "baseline (2)"}
		if !slices.Equal(suites, want) || file.Failures != 9 {
			t.Errorf("%s: %d failures in the suites %q, want 9 in %q", writer, file.Failures, suites, want)
		}
	}
}
