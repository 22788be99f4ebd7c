package wording

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestAnAssumptionIsShownInFullIfTheVerdictDependsOnIt(t *testing.T) {
	web, db := reports.Ref{Kind: "Deployment", Name: "web"}, reports.Ref{Kind: "StatefulSet", Name: "db"}
	ofWeb := reports.Note{Kind: reports.Assumed, Code: "image-user", Objects: []reports.Ref{web}}
	ofAll := reports.Note{Kind: reports.Skipped, Code: "source-skipped"}
	for _, c := range []struct {
		name    string
		note    reports.Note
		finding *reports.Tallied
		want    sheet.Role
	}{
		{name: "a success", note: ofWeb, want: sheet.Assumed},
		{name: "a success with a skipped source", note: ofAll, want: sheet.Unchecked},
		{name: "a success without some trials", note: reports.Note{Kind: reports.Skipped, Code: "not-tried"}, want: sheet.Plain},
		{
			name: "the same as before a change", note: reports.Note{Kind: reports.Skipped, Code: "not-tried", Known: true},
			want: sheet.Unchecked,
		},
		{
			name: "a success that rests on a hash", note: reports.Note{Kind: reports.Assumed, Code: reports.CodeHashedUnchanged},
			want: sheet.Plain,
		},
		{
			name: "a finding of the object", note: ofWeb,
			finding: &reports.Tallied{Finding: reports.Finding{Objects: []reports.Ref{web}}}, want: sheet.Plain,
		},
		{
			name: "a finding of another", note: ofWeb, finding: &reports.Tallied{Finding: reports.Finding{Objects: []reports.Ref{db}}},
			want: sheet.Assumed,
		},
		{
			name: "the object is the cause", note: ofWeb, want: sheet.Plain,
			finding: &reports.Tallied{Finding: reports.Finding{Objects: []reports.Ref{db}, Cause: &reports.RootCause{Object: web}}},
		},
		{name: "a finding without objects", note: ofWeb, finding: &reports.Tallied{}, want: sheet.Plain},
		{name: "an excused finding", note: ofWeb, finding: &reports.Tallied{Excuse: reports.AcceptedByUser}, want: sheet.Assumed},
		{
			name: "a note without objects", note: ofAll,
			finding: &reports.Tallied{Finding: reports.Finding{Objects: []reports.Ref{db}}}, want: sheet.Plain,
		},
	} {
		var findings []*reports.Tallied
		if c.finding != nil {
			findings = append(findings, c.finding)
		}
		var s sheet.Sheet
		AddNotesOfVerdict(&s, findings, c.note)
		if got := s.Notes[0]; !got.Warning || got.Role != c.want {
			t.Errorf("%s: got %+v, want a warning with the role %d", c.name, got, c.want)
		}
	}
}

func TestAFigureDependsOnEveryAssumption(t *testing.T) {
	r := sample(1, reports.Held)
	r.Cluster.AssumedExits = []string{"migrate:1"}
	says(t, onTerminal(t, r), "assumed", "(exits-assumed)")
	r.Measures = []reports.Measure{{Metric: "pod_startup p99", Bound: reports.LowerIsBetter, Verdict: reports.Held}}
	says(t, onTerminal(t, r), "warning: assumed to exit", "migrate:1")
	r.Measures, r.Traffic = nil, []reports.Traffic{{Step: "load"}}
	says(t, onTerminal(t, r), "warning: assumed to exit", "migrate:1")
}

func TestTheFirstLineNamesTheWorstDefectThatIsNew(t *testing.T) {
	r := sample(1, reports.Held)
	r.AddNote(reports.Note{Code: "budget-blocks-drains", Message: "it blocks drains"})
	r.AddNote(reports.Note{Code: "undeclared-port", Message: "port 90 refuses requests, since web has 80; declare it"})
	r.AddNote(reports.Note{Code: "unknown-port", Message: "as before", Known: true})
	r.AddNote(reports.Note{Code: "undeclared-port", Subject: "metrics", Message: "only a doubt", Class: reports.ClassRemark})
	const worst = ": no container declares the target port of a Service - "
	says(t, onTerminal(t, r), worst+"the run met its expectation warning: defect: port 90",
		"declare it warning: defect: it blocks drains", "warning: only a doubt", "1 known defect")
	var suite strings.Builder
	if err := SuiteSheet([]*reports.Report{r}).WriteTerminal(&suite, sheet.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	says(t, suite.String(), worst+"1 of 1 run held")
}
