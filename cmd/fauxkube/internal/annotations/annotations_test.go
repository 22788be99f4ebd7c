package annotations

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

// enterCheckout makes the folder deploy of a new checkout the current one.
func enterCheckout(t *testing.T) {
	root := t.TempDir()
	if err := errors.Join(os.Mkdir(root+"/.git", 0o700), os.Mkdir(root+"/deploy", 0o700)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(root + "/deploy")
}

func finding(file string, line int, message string) *reports.Tallied {
	place := reports.Place{File: file, Line: line}
	return &reports.Tallied{Finding: reports.Finding{Code: reports.CodeNotReady, Object: "web", Message: message, Place: place}}
}

func summaryOf(findings ...*reports.Tallied) *reports.Summary {
	return &reports.Summary{Tallies: []*reports.Tally{{Name: "shop", Findings: findings}}}
}

func commandsOf(t *testing.T, s *reports.Summary) string {
	var out strings.Builder
	if err := Of(s).WriteWorkflowCommands(&out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func sarifOf(t *testing.T, s *reports.Summary) run {
	var out bytes.Buffer
	var log sarifLog
	if err := Of(s).WriteSARIF(&out); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(out.Bytes(), &log); err != nil {
		t.Fatal(err)
	}
	return log.Runs[0]
}

func TestTextsStayWithinTheirCommand(t *testing.T) {
	enterCheckout(t)
	got := commandsOf(t, summaryOf(finding("a,line=9::b\n.yaml", 3, "100%0A\r\n::notice::a ##[group]b")))
	const want = `::error file=deploy/a%2Cline=9%3A%3Ab%0A.yaml,line=3,title=Fauxkube%3A not-ready` +
		`::web: 100%250A\u000d%0A::notice::a ##\[group]b` + "\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

func TestCommandsKeepToTheLimitOfEachLevel(t *testing.T) {
	s := summaryOf()
	for i := range 12 {
		s.Tallies[0].Findings = append(s.Tallies[0].Findings, finding("a.yaml", i+1, "fails"))
		s.Notes = append(s.Notes, reports.Note{Code: "unknown", Message: fmt.Sprint(i), Place: reports.Place{File: "a.yaml", Line: 1}})
	}
	s.Tallies[0].Findings[0].Excuse = reports.AcceptedByUser
	got := commandsOf(t, s)
	if strings.Count(got, "::error ") != 10 || strings.Count(got, "::warning ") != 10 || !strings.HasSuffix(got, "has 3 more.\n") {
		t.Errorf("want 10 errors, 10 warnings and 3 more:\n%s", got)
	}
}

func TestEachResultHasALocationAndARule(t *testing.T) {
	enterCheckout(t)
	accepted := finding("accepted.yaml", 1, "fails")
	accepted.Excuse = reports.AcceptedByUser
	r := sarifOf(t, summaryOf(accepted, finding("../base/my app.yaml", 7, "fails"), finding("", 0, "has no file")))
	if len(r.Results) != 1 || len(r.Invocations[0].Notifications) != 1 || len(r.Tool.Driver.Rules) != 1 {
		t.Fatalf("want a result, a notification and a rule: %+v", r)
	}
	got, rule := r.Results[0], r.Tool.Driver.Rules[0]
	want := physicalLocation{ArtifactLocation: artifactLocation{URI: "base/my%20app.yaml"}, Region: region{StartLine: 7}}
	if got.Locations[0].PhysicalLocation != want || got.Level != levelError {
		t.Errorf("want an error at %v: %+v", want, got)
	}
	if rule.ID != got.RuleID || rule.ShortDescription.Text != reports.CodeNotReady.Meaning() {
		t.Errorf("the rule is %+v", rule)
	}
}

func TestFingerprintsAreDistinctAndOutlastMoves(t *testing.T) {
	fingerprintsAt := func(line int, pod string) (all []string) {
		findings := []*reports.Tallied{finding("a.yaml", line, pod), finding("a.yaml", line, pod), finding("b.yaml", line, pod)}
		for _, f := range findings {
			f.Objects = []reports.Ref{{Kind: "Pod", Name: pod}}
		}
		for _, r := range sarifOf(t, summaryOf(findings...)).Results {
			all = append(all, r.PartialFingerprints.Own)
		}
		return all
	}
	before, after := fingerprintsAt(1, "web-abcde"), fingerprintsAt(20, "web-fghij")
	if !reflect.DeepEqual(before, after) || before[0] == before[1] || before[0] == before[2] {
		t.Errorf("the fingerprints are %v and then %v", before, after)
	}
}

func TestTargetsShareAnAnnotationAtOnePlace(t *testing.T) {
	s := &reports.Summary{}
	for _, name := range []string{"dev", "prod"} {
		f := reports.Finding{Code: "not-ready", Message: "in " + name, Place: reports.Place{File: "a.yaml", Line: 2}}
		s.Tallies = append(s.Tallies, &reports.Tally{Name: name, Findings: []*reports.Tallied{{Finding: f}}})
	}
	var out strings.Builder
	if err := Of(s).WriteWorkflowCommands(&out); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); strings.Count(got, "\n") != 1 || !strings.HasSuffix(got, "%0Aalso in: prod\n") {
		t.Errorf("got %q, want one line that names both", got)
	}
	if got := sarifOf(t, s).Results; len(got) != 1 || !strings.HasSuffix(got[0].Message.Text, "also in: prod") {
		t.Errorf("got %+v, want one result that names both", got)
	}
}

// The value is the hash of an empty last line in the tests of github/codeql-action.
func TestResultsHaveTheLineHashOfCodeScanning(t *testing.T) {
	enterCheckout(t)
	if err := os.WriteFile("a.yaml", []byte("a: b\r\n \t"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := sarifOf(t, summaryOf(finding("a.yaml", 2, "fails"))).Results[0].PartialFingerprints.Line; got != "c129715d7a2bc9a3:1" {
		t.Errorf("the hash is %q", got)
	}
}
