package baseline

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

func TestUnnamedStepsAreShownByWhatTheyDoAndKeepTheirKeys(t *testing.T) {
	run := func(seconds float64, answered int64) *reports.Report {
		const step, expectation = "step-0123abcd", "expect-4567cdef"
		return &reports.Report{
			Scenario:     reports.Scenario{Name: "shop"},
			Timeline:     []reports.Step{{ID: step, Unnamed: true, What: "reboot node-0", Verdict: reports.Held, Convergence: &seconds}},
			Expectations: []reports.Expectation{{ID: expectation, Kind: "eventually", Text: "ready(web)", Verdict: reports.Held, At: &seconds}},
			Traffic:      []reports.Traffic{{Step: step, Sent: 9, Succeeded: answered}},
			StepTotals:   &reports.StepTotals{Steps: []string{step}, Totals: []reports.Total{{Name: "x", Count: reports.Numbers{int64(seconds)}, Nanos: reports.Numbers{0}}}},
		}
	}
	later := runs(8, func(r *reports.Report) {
		seed := r.Seed
		*r = *run(50, 9)
		r.Seed = seed - 1
	})
	result := Compare([]*reports.Report{run(5, 0)}, later, DefaultThreshold)
	summary := &reports.Summary{Tallies: []*reports.Tally{result.Tally()}}
	var shown bytes.Buffer
	if err := errors.Join(result.Sheet().WriteTerminal(&shown, sheet.Screen{Width: 500, Verbose: true}),
		result.Sheet().WriteMarkdown(&shown), wording.WriteSummaryJUnit(&shown, summary)); err != nil {
		t.Fatal(err)
	}
	failed := run(5, 0)
	failed.Expectations[0].Verdict = reports.Failed
	var stored reports.Finding // as in the file of a comparison
	if data, err := json.Marshal(failed.Findings()[0]); err != nil || json.Unmarshal(data, &stored) != nil {
		t.Fatal(err)
	}
	text := shown.String() + stored.String()
	if derivedID.MatchString(text) || !strings.Contains(text, `convergence after “reboot node-0”`) {
		t.Errorf("a hash, or no title, in\n%s", text)
	}
	if got, want := summary.Tallies[0].Findings[0].Subject, `shop: convergence_seconds{fault="step-0123abcd"}`; got != want {
		t.Errorf("the subject is %s, want %s", got, want)
	}
}
