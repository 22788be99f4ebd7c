package wording

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestEveryOutputNamesRealControllers(t *testing.T) {
	r := &reports.Report{
		Version: reports.Version, Timeline: []reports.Step{{ID: "boot", Verdict: reports.Held}},
		Controllers: []reports.Controller{{Image: "example.com/op", Starts: 2, Requests: 40, Refused: 3}},
	}
	r.Add(reports.Finding{Code: reports.CodeNotReady, Object: "pod default/op", Message: "crashes"})
	r.Add(reports.Finding{
		Source: reports.SourceController, Code: reports.CodeControllerPanic, Object: "controller example.com/op", Message: "panicked",
		Details: []string{"main.reconcile"},
	})
	r, err := reports.Parse(r.JSON())
	if err != nil {
		t.Fatal(err)
	}
	if lead := r.Lead(); lead.Code != reports.CodeControllerPanic || r.Findings()[0].Code != reports.CodeControllerPanic {
		t.Errorf("the report begins with %v, want the panic", lead)
	}
	var one, several, markdown strings.Builder
	for _, err := range []error{
		RunSheet(r).WriteTerminal(&one, sheet.Screen{Width: 80}),
		SuiteSheet([]*reports.Report{r, r}).WriteTerminal(&several, sheet.Screen{Width: 80}),
		SuiteSheet([]*reports.Report{r}).WriteMarkdown(&markdown),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for text, want := range map[string]string{
		one.String():      "controller example.com/op: 2 starts, 40 requests, 3 refused",
		several.String():  "controller example.com/op: 4 starts, 80 requests, 6 refused",
		markdown.String(): "2 starts, 40 requests, 3 refused",
	} {
		if !strings.Contains(text, want) || !strings.Contains(text, "main.reconcile") {
			t.Errorf("want %q and the stack in:\n%s", want, text)
		}
	}
}

func TestAnUnexplainedFailurePointsToTheControllersLog(t *testing.T) {
	for _, controllers := range [][]reports.Controller{nil, {{Image: "example.com/op", Starts: 1}}} {
		r := &reports.Report{
			Version: reports.Version, Timeline: []reports.Step{{ID: "boot", Verdict: reports.Held}}, Controllers: controllers,
		}
		r.Add(reports.Finding{
			Code: reports.CodeNotReady, Object: "db default/a", Message: "is not ready",
			Cause: &reports.RootCause{Kind: reports.CauseState},
		})
		var text strings.Builder
		if err := RunSheet(r).WriteTerminal(&text, sheet.Screen{Width: 80}); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(text.String(), "hint: log --controller-output") != (controllers != nil) {
			t.Errorf("with %d controllers:\n%s", len(controllers), &text)
		}
	}
}

func TestAFailedWaitPointsToTheControllersLog(t *testing.T) {
	for _, code := range []reports.Code{reports.CodeStepFailed, reports.CodeStepUnfinished} {
		f := reports.Finding{Code: code, Reason: reports.ReasonTimedOut}
		with, without := hint(&reports.Report{Controllers: []reports.Controller{{}}}, &f), hint(new(reports.Report), &f)
		if !strings.Contains(with, "--controller-output") || strings.Contains(without, "--controller-output") {
			t.Errorf("%s: got %q with a controller, and %q without", code, with, without)
		}
	}
}
